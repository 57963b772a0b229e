using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Multipart;
using Cairn.Objects.Versions;
using Cairn.Primitives.Checksums;
using Cairn.S3.Encryption;
using Cairn.S3.Multipart;
using Cairn.S3.Objects;
using Cairn.S3.Requests;
using Cairn.Security;

namespace Cairn.S3.Operations;

internal static class CreateMultipartUpload
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        ChecksumKind? kind = null;
        ChecksumType? type = null;
        S3Error? error = ObjectWrite.TryParse(call, out PutRequest? request)
            ?? UploadChecksum.TryParse(call, out kind, out type);
        if (error is not null)
        {
            return error;
        }

        Identity caller = call.Signature.Identity;
        bool isNamed = caller.Kind == IdentityKind.User || (caller.Kind == IdentityKind.Root && caller.Account != call.BucketOwner);
        ObjectResult<UploadDescription> result = await call.Store.CreateUploadAsync(
            request! with { Condition = null, Initiator = isNamed ? caller.Arn : null }, kind?.Algorithm, type, call.Cancellation);
        if (!result.IsOk)
        {
            return await ObjectWrite.ToErrorAsync(call, request!, result.Error);
        }

        EncryptionHeaders.Write(call, result.Value.Encryption);
        if (kind is not null)
        {
            call.Response.Headers["x-amz-checksum-algorithm"] = kind.Name;
            call.Response.Headers["x-amz-checksum-type"] = ChecksumText.FormatType(type!.Value);
        }

        using var xml = new XmlOutput();
        xml.OpenResult("InitiateMultipartUploadResult"u8);
        xml.Element("Bucket"u8, call.Bucket);
        xml.Element("Key"u8, call.Key);
        xml.Element("UploadId"u8, result.Value.UploadId);
        xml.Close("InitiateMultipartUploadResult"u8);
        await xml.RespondAsync(call);
        return null;
    }
}
