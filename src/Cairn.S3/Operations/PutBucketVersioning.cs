using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Records;
using Cairn.S3.Requests;

namespace Cairn.S3.Operations;

internal static class PutBucketVersioning
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        ReadOnlyMemory<byte> document = await BufferedBody.ReadAsync(call, needsIntegrity: false);
        XmlElement configuration = XmlInput.Parse(document, "VersioningConfiguration");
        switch (configuration.ChildText("MfaDelete")?.Trim())
        {
            case null or "Disabled":
                break;
            case "Enabled":
                return S3Error.NotImplemented.Because("MFA delete is not implemented.");
            default:
                return S3Error.MalformedXml;
        }

        BucketVersioning wanted;
        switch (configuration.ChildText("Status")?.Trim())
        {
            case "Enabled":
                wanted = BucketVersioning.Enabled;
                break;
            case "Suspended":
                wanted = BucketVersioning.Suspended;
                break;
            case null:
                return S3Error.IllegalVersioningConfiguration;
            default:
                return S3Error.MalformedXml;
        }

        ObjectResult<BucketDescription> result = await call.Store.UpdateBucketAsync(
            call.BucketRef, bucket => bucket with { Versioning = wanted }, call.Cancellation);
        call.Response.ContentLength = result.IsOk ? 0 : null;
        return result.Error switch
        {
            ObjectError.None => null,
            ObjectError.VersioningRequired => S3Error.InvalidBucketState.Because(
                $"{S3Error.InvalidBucketState.Message} Object lock is permanent, "
                + "so leave versioning enabled, or use a bucket without object lock."),
            _ => result.Error.ToS3(),
        };
    }
}
