using System.Collections.Concurrent;
using System.Globalization;
using Cairn.Http.Authentication;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Primitives.SigV4;

namespace Cairn.Testing.Clocks;

/// <summary>Accepts signatures with real time or a test's time, and expires links and forms by the latter.</summary>
/// <remarks>Invariants: the first use of a link fixes its expiry. See: docs/design/in-process.md.</remarks>
internal sealed class TestSignatureClock : SignatureClock
{
    /// <summary>As many as there are recorded requests. A forgotten expiry is computed again.</summary>
    private const int MaxLinks = 100_000;

    private static readonly DateTimeOffset Epoch = DateTimeOffset.UnixEpoch;

    private readonly SignatureClock _real = new(TimeProvider.System);
    private readonly ConcurrentDictionary<(string? Signature, DateTimeOffset End), DateTimeOffset> _expiries = new();
    private readonly ClockHistory _history;

    public TestSignatureClock(ClockHistory history)
        : base(history) => _history = history;

    public override S3Error? CheckSkew(DateTimeOffset signedAt) =>
        base.CheckSkew(signedAt) is null ? null : _real.CheckSkew(signedAt);

    public override TimeSpan GetAge(DateTimeOffset signedAt) =>
        base.GetAge(IsRealTime(signedAt) ? _history.ToTestTime(signedAt) : signedAt);

    /// <summary>The AWS SDK signs a negative lifetime if the end comes from a clock that shows the past.</summary>
    public override bool TryParseLifetime(string text, DateTimeOffset from, out long seconds) =>
        base.TryParseLifetime(text, from, out seconds)
        || (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out seconds)
            && seconds < 0
            && seconds > -from.ToUnixTimeSeconds());

    public override S3Error? CheckLifetime(S3Query query, DateTimeOffset from, TimeSpan lifetime)
    {
        // A link of Signature Version 2 states only its end, and is counted from 1970.
        string? version2 = query.Find("Signature");
        DateTimeOffset? stated = ParseExpiry(query.Find(LinkExpiry.Parameter));
        if (stated is null && version2 is null && !IsRealTime(from))
        {
            return base.CheckLifetime(query, from, lifetime);
        }

        DateTimeOffset expiry = stated
            ?? GetExpiry(version2 ?? query.Find("X-Amz-Signature"), version2 is null ? from : null, from + lifetime);
        return base.CheckLifetime(query, Epoch, expiry - Epoch);
    }

    public override bool HasExpired(IReadOnlyDictionary<string, string> form, DateTimeOffset expiration)
    {
        bool hasDate = SigV4Time.TryParse(form.GetValueOrDefault("x-amz-date") ?? "", out DateTimeOffset signedAt);
        DateTimeOffset? stated = ParseExpiry(form.GetValueOrDefault(LinkExpiry.Field));
        if (stated is null && hasDate && !IsRealTime(signedAt))
        {
            return base.HasExpired(form, expiration);
        }

        string? signature = form.GetValueOrDefault("x-amz-signature") ?? form.GetValueOrDefault("signature");
        return base.HasExpired(form, stated ?? GetExpiry(signature, hasDate ? signedAt : null, expiration));
    }

    private static DateTimeOffset? ParseExpiry(string? text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long seconds)
        && seconds <= DateTimeOffset.MaxValue.ToUnixTimeSeconds()
            ? DateTimeOffset.FromUnixTimeSeconds(seconds)
            : null;

    private DateTimeOffset GetExpiry(string? signature, DateTimeOffset? signedAt, DateTimeOffset end)
    {
        if (_expiries.Count >= MaxLinks)
        {
            _expiries.Clear();
        }

        return _expiries.GetOrAdd((signature, end), _ =>
        {
            _history.RenewPauses();
            DateTimeOffset realStart = signedAt ?? LinkExpiry.EstimateStart(end, DateTimeOffset.UtcNow);
            DateTimeOffset testStart = _history.ToTestTime(realStart);
            return testStart + LinkExpiry.ComputeLifetime(end, realStart, testStart);
        });
    }

    private bool IsRealTime(DateTimeOffset time) =>
        time >= _history.RealStart - MaxSkew && time <= DateTimeOffset.UtcNow;
}
