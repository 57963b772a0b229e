using Cairn.Http.Errors;
using Cairn.Objects.Locks;
using Cairn.Objects.Versions;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Locks;

/// <summary>The headers by which a version is locked when it is made, and that say so when it is read.</summary>
internal static class LockHeaders
{
    public static readonly string[] All = [S3Headers.LegalHold, S3Headers.LockMode, S3Headers.RetainUntil];

    /// <summary>Reads what a request asks for with a new version; it takes the same rights as afterwards.</summary>
    /// <param name="call">The request.</param>
    /// <param name="retention">Null: the request says nothing.</param>
    /// <param name="legalHold">The same.</param>
    public static S3Error? TryRead(S3Call call, out Retention? retention, out bool? legalHold)
    {
        legalHold = null;
        if (TryReadRetention(call, out retention) is { } error)
        {
            return error;
        }

        if (call.Header(S3Headers.LegalHold) is { } hold)
        {
            legalHold = LockText.FindHold(hold);
            if (legalHold is null)
            {
                return Refuse(S3Headers.LegalHold, hold, "Legal Hold must be either of 'ON' or 'OFF'");
            }
        }

        return (retention is null ? null : call.Authorize("s3:PutObjectRetention", call.Bucket, call.Key))
            ?? (legalHold is null ? null : call.Authorize("s3:PutObjectLegalHold", call.Bucket, call.Key));
    }

    /// <summary>Says how a version is locked, as far as the caller may ask for it.</summary>
    public static void Write(S3Call call, ObjectDescription description)
    {
        IHeaderDictionary headers = call.Response.Headers;
        if (description.Retention is { } retention && call.MaySee("s3:GetObjectRetention", description))
        {
            headers[S3Headers.LockMode] = LockText.Format(retention.Mode);
            headers[S3Headers.RetainUntil] = LockText.Format(retention.Until);
        }

        if (description.LegalHold is { } isHeld && call.MaySee("s3:GetObjectLegalHold", description))
        {
            headers[S3Headers.LegalHold] = LockText.FormatHold(isHeld);
        }
    }

    /// <summary>Reads the date until which a version is to be kept. A version of another store may have one that has come.</summary>
    /// <param name="call">The request.</param>
    /// <param name="argument">The header or element that has the date.</param>
    /// <param name="text">Its value.</param>
    /// <param name="until">The date.</param>
    public static S3Error? TryReadUntil(S3Call call, string argument, string text, out DateTimeOffset until)
    {
        DateTimeOffset now = call.Time.GetUtcNow();
        string? problem = !LockText.TryParseDate(text, out until) ? "The retain until date must be provided in ISO 8601 format"
            : until <= now && !call.IsReplication ? "The retain until date must be in the future!"
            : until > now.AddYears(DefaultRetention.MostYears) ? "The retain until date must be within 100 years"
            : null;
        return problem is null
            ? null
            : S3Error.InvalidArgument.Because(problem).With("ArgumentName", argument).With("ArgumentValue", text);
    }

    private static S3Error? TryReadRetention(S3Call call, out Retention? retention)
    {
        retention = null;
        string? modeText = Find(call, S3Headers.LockMode);
        string? untilText = Find(call, S3Headers.RetainUntil);
        if (modeText is null && untilText is null)
        {
            return null;
        }

        if (modeText is null || untilText is null)
        {
            return S3Error.InvalidArgument
                .Because($"{S3Headers.RetainUntil} and {S3Headers.LockMode} must both be supplied")
                .With("ArgumentName", modeText is null ? S3Headers.LockMode : S3Headers.RetainUntil);
        }

        if (LockText.FindMode(modeText) is not { } mode)
        {
            return Refuse(S3Headers.LockMode, modeText, "Unknown wormMode directive.");
        }

        S3Error? error = TryReadUntil(call, S3Headers.RetainUntil, untilText, out DateTimeOffset until);
        retention = new Retention(mode, until);
        return error;
    }

    // MinIO sends an empty header for a retention that has ended.
    private static string? Find(S3Call call, string header) =>
        call.Header(header) is { } text && (text.Length > 0 || !call.IsReplication) ? text : null;

    private static S3Error Refuse(string header, string value, string reason) =>
        S3Error.InvalidArgument.Because(reason).With("ArgumentName", header).With("ArgumentValue", value);
}
