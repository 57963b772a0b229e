using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Locks;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Locks;
using Cairn.S3.Objects;
using Cairn.S3.Requests;
using Cairn.S3.Settings;

namespace Cairn.S3.Operations;

internal static class PutObjectRetention
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        if (call.ReadVersion(out VersionId? version) is { } versionError)
        {
            return versionError;
        }

        ReadOnlyMemory<byte> document = await BufferedBody.ReadAsync(call, needsIntegrity: false);
        if (Read(call, XmlInput.Parse(document, "Retention"), out Retention? retention) is { } error)
        {
            return error;
        }

        (S3Error? denied, version) = await LockedVersion.ConfirmAsync(call, version);
        if (denied is not null)
        {
            return denied;
        }

        ObjectResult<ObjectDescription> result = await SetAsync(bypassesGovernance: false);
        if (result.Error == ObjectError.VersionLocked && await GovernanceBypass.IsAllowedAsync(call, call.Key, version, name: null))
        {
            result = await SetAsync(bypassesGovernance: true);
        }

        return LockedVersion.Respond(call, result);

        ValueTask<ObjectResult<ObjectDescription>> SetAsync(bool bypassesGovernance) => call.Store.SetRetentionAsync(
            call.BucketRef, call.Key, version, retention, bypassesGovernance, call.Cancellation);
    }

    /// <param name="call">The request.</param>
    /// <param name="element">Its document. An empty one takes the retention away.</param>
    /// <param name="retention">Null: none.</param>
    private static S3Error? Read(S3Call call, XmlElement element, out Retention? retention)
    {
        retention = null;
        string? until = element.ChildText("RetainUntilDate")?.Trim();
        if (element.Children.Count == 0)
        {
            return null;
        }

        if (LockText.FindMode(element.ChildText("Mode")?.Trim()) is not { } mode || until is null)
        {
            return DocumentShape.Malformed(
                "Specify a Mode (GOVERNANCE or COMPLIANCE) and a RetainUntilDate.");
        }

        S3Error? error = LockHeaders.TryReadUntil(call, "RetainUntilDate", until, out DateTimeOffset date);
        retention = new Retention(mode, date);
        return error;
    }
}
