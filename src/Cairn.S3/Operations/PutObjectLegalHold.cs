using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Primitives.Ids;
using Cairn.S3.Objects;
using Cairn.S3.Requests;
using Cairn.S3.Settings;

namespace Cairn.S3.Operations;

internal static class PutObjectLegalHold
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        if (call.ReadVersion(out VersionId? version) is { } versionError)
        {
            return versionError;
        }

        ReadOnlyMemory<byte> document = await BufferedBody.ReadAsync(call, needsIntegrity: false);
        if (LockText.FindHold(XmlInput.Parse(document, "LegalHold").ChildText("Status")?.Trim()) is not { } isHeld)
        {
            return DocumentShape.Malformed("Specify a Status of ON or OFF.");
        }

        (S3Error? denied, version) = await LockedVersion.ConfirmAsync(call, version);
        return denied ?? LockedVersion.Respond(
            call, await call.Store.SetLegalHoldAsync(call.BucketRef, call.Key, version, isHeld, call.Cancellation));
    }
}
