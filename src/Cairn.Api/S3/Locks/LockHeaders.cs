using Cairn.Api.S3.Errors;
using Cairn.Objects.Locks;
using Cairn.Objects.Versions;
using Microsoft.AspNetCore.Http;

namespace Cairn.Api.S3.Locks;

/// <summary>The headers by which a version is locked when it is made, and that say so when it is read.</summary>
internal static class LockHeaders
{
    public const string Mode = "x-amz-object-lock-mode";
    public const string Until = "x-amz-object-lock-retain-until-date";
    public const string LegalHold = "x-amz-object-lock-legal-hold";

    public static readonly string[] All = [LegalHold, Mode, Until];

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

        if (call.Header(LegalHold) is { } hold)
        {
            legalHold = LockText.FindHold(hold);
            if (legalHold is null)
            {
                return Refuse(LegalHold, hold, "Legal Hold must be either of 'ON' or 'OFF'");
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
            headers[Mode] = LockText.Format(retention.Mode);
            headers[Until] = LockText.Format(retention.Until);
        }

        if (description.LegalHold is { } isHeld && call.MaySee("s3:GetObjectLegalHold", description))
        {
            headers[LegalHold] = LockText.FormatHold(isHeld);
        }
    }

    private static S3Error? TryReadRetention(S3Call call, out Retention? retention)
    {
        retention = null;
        string? modeText = Find(call, Mode);
        string? untilText = Find(call, Until);
        if (modeText is null && untilText is null)
        {
            return null;
        }

        if (modeText is null || untilText is null)
        {
            return S3Error.InvalidArgument
                .Because($"{Until} and {Mode} must both be supplied")
                .With("ArgumentName", modeText is null ? Mode : Until);
        }

        if (LockText.FindMode(modeText) is not { } mode)
        {
            return Refuse(Mode, modeText, "Unknown wormMode directive.");
        }

        S3Error? error = LockText.TryReadUntil(call, Until, untilText, out DateTimeOffset until);
        retention = new Retention(mode, until);
        return error;
    }

    // MinIO sends an empty header for a retention that has ended.
    private static string? Find(S3Call call, string header) =>
        call.Header(header) is { } text && (text.Length > 0 || !call.IsReplication) ? text : null;

    private static S3Error Refuse(string header, string value, string reason) =>
        S3Error.InvalidArgument.Because(reason).With("ArgumentName", header).With("ArgumentValue", value);
}
