using System.Globalization;
using Cairn.Http.Authentication;
using Cairn.Http.Errors;
using Cairn.Http.Targets;

namespace Cairn.Testing.Clocks;

/// <summary>Accepts requests that are signed with real time or with a test's clock, and expires links by the test's clock.</summary>
/// <remarks>See: docs/design/in-process.md.</remarks>
internal sealed class TestSignatureClock(TimeProvider testClock) : SignatureClock(testClock)
{
    /// <summary>The query parameter that holds a link's expiry on the test's clock, in seconds since 1970.</summary>
    public const string ExpiryParameter = "x-cairn-expires";

    /// <summary>The limit of Signature Version 4.</summary>
    public static readonly TimeSpan MaxLifetime = TimeSpan.FromDays(7);

    private readonly SignatureClock _real = new(TimeProvider.System);
    private readonly DateTimeOffset _realStart = DateTimeOffset.UtcNow;
    private readonly DateTimeOffset _testStart = testClock.GetUtcNow();

    public override S3Error? CheckSkew(DateTimeOffset signedAt) => base.CheckSkew(signedAt) is null ? null : _real.CheckSkew(signedAt);

    public override S3Error? CheckLifetime(S3Query query, DateTimeOffset from, TimeSpan lifetime)
    {
        DateTimeOffset epoch = DateTimeOffset.UnixEpoch;
        if (long.TryParse(query.Find(ExpiryParameter), NumberStyles.None, CultureInfo.InvariantCulture, out long seconds)
            && seconds <= DateTimeOffset.MaxValue.ToUnixTimeSeconds())
        {
            return base.CheckLifetime(query, epoch, TimeSpan.FromSeconds(seconds));
        }

        // A link of Signature Version 2 states only its end, and is counted from 1970.
        bool hasRealTime = from == epoch ? IsNearRealTime(from + lifetime, MaxLifetime) : IsNearRealTime(from, MaxSkew);
        return hasRealTime
            ? base.CheckLifetime(query, epoch, from - epoch + lifetime + (_testStart - _realStart))
            : base.CheckLifetime(query, from, lifetime);
    }

    private bool IsNearRealTime(DateTimeOffset time, TimeSpan margin) =>
        time >= _realStart - margin && time <= DateTimeOffset.UtcNow + margin;
}
