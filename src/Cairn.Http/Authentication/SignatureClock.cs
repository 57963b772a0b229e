using System.Globalization;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Primitives.Clocks;

namespace Cairn.Http.Authentication;

/// <summary>Checks that a signature is current. A server on a test's clock overrides these checks.</summary>
public class SignatureClock(TimeProvider time)
{
    /// <summary>AWS's own figure: bounds how long a captured request can be repeated.</summary>
    public static readonly TimeSpan MaxSkew = TimeSpan.FromMinutes(15);

    private const long MaxLifetimeSeconds = 604_800;

    /// <summary>The error for a signed request whose time is too far from now; null when it is near enough.</summary>
    public virtual S3Error? CheckSkew(DateTimeOffset signedAt)
    {
        DateTimeOffset now = time.GetUtcNow();
        if ((now - signedAt).Duration() <= MaxSkew)
        {
            return null;
        }

        // Clients on this machine sign with its clock, even while the node uses the time of the other nodes.
        if ((time.GetMachineClock().GetUtcNow() - signedAt).Duration() <= MaxSkew)
        {
            return null;
        }

        return S3Error.RequestTimeTooSkewed
            .With("RequestTime", Format(signedAt))
            .With("ServerTime", Format(now))
            .With("MaxAllowedSkewMilliseconds", "900000");
    }

    /// <summary>The error for a link used before or after its time.</summary>
    public virtual S3Error? CheckLifetime(S3Query query, DateTimeOffset from, TimeSpan lifetime)
    {
        // The end of a link that is still good may lie behind the last date that there is.
        DateTimeOffset now = time.GetUtcNow();
        if (now - from > lifetime)
        {
            return S3Error.AccessDenied.Because("Request has expired")
                .With("Expires", Format(from + lifetime))
                .With("ServerTime", Format(now));
        }

        return from - now > MaxSkew ? S3Error.AccessDenied.Because("Request is not valid yet") : null;
    }

    /// <summary>Parses the X-Amz-Expires of a link that was signed at the given time.</summary>
    public virtual bool TryParseLifetime(string text, DateTimeOffset from, out long seconds) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out seconds)
        && seconds <= MaxLifetimeSeconds;

    /// <summary>Checks the expiration that the policy of an upload form states.</summary>
    public virtual bool HasExpired(IReadOnlyDictionary<string, string> form, DateTimeOffset expiration) =>
        time.GetUtcNow() >= expiration;

    public virtual TimeSpan GetAge(DateTimeOffset signedAt) => time.GetUtcNow() - signedAt;

    private static string Format(DateTimeOffset value) =>
        value.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
