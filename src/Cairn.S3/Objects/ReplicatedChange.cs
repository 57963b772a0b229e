using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Requests;

namespace Cairn.S3.Objects;

/// <summary>A change of headers, tags or locks that another store made to a version: a copy of the version onto itself.</summary>
internal static class ReplicatedChange
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        CopySource? source = null;
        PutRequest? request = null;
        VersionId? version = null;
        S3Error? error = CopySource.TryParse(call, out source)
            ?? CheckSource(call, source!)
            ?? ObjectWrite.TryParse(call, out request)
            ?? call.ReadVersion(out version);
        if (error is not null)
        {
            return error;
        }

        // The other store has decided that the retention may end: its right to do so counts here, without the header that asks for it.
        bool bypassesGovernance = call.MaySee("s3:BypassGovernanceRetention");
        bool endsRetention = call.Request.Headers.ContainsKey(S3Headers.LockMode);
        ObjectResult<ObjectDescription> changed = await call.Store.FollowChangeAsync(
            request!, version!.Value, endsRetention, bypassesGovernance, call.Cancellation);
        if (!changed.IsOk)
        {
            return changed.Error.ToS3(changed.Value);
        }

        ObjectDescription description = changed.Value;
        ObjectHeaders.WriteVersion(call.Response, description.VersionName, description.IsVersioned);
        using var xml = new XmlOutput();
        xml.OpenResult("CopyObjectResult"u8);
        xml.Element("LastModified"u8, description.LastModified);
        xml.ETag(description.ETag);
        xml.Close("CopyObjectResult"u8);
        await xml.RespondAsync(call);
        return null;
    }

    /// <summary>Takes the tags and locks of an encrypted version that is sent again. MinIO sends their changes in no other way.</summary>
    /// <returns>PreconditionFailed if they were taken, which MinIO understands as success.</returns>
    public static async ValueTask<S3Error> FollowAsync(S3Call call, PutRequest request)
    {
        ObjectResult<VersionId> version =
            await call.Store.FindVersionAsync(call.BucketRef, call.Key, request.Origin!.Id, call.Cancellation);
        ObjectResult<ObjectDescription> changed = !version.IsOk ? version.Error : await call.Store.FollowChangeAsync(
            request, version.Value, endsRetention: false, call.MaySee("s3:BypassGovernanceRetention"), call.Cancellation);
        return changed.IsOk ? ObjectError.PreconditionFailed.ToS3() : changed.Error.ToS3(changed.Value);
    }

    private static S3Error? CheckSource(S3Call call, CopySource source) =>
        source.Bucket == call.Bucket && source.Key == call.Key
            && source.VersionText == VersionName.Normalize(call.Query.Find("versionId"))
                ? null
                : S3Error.InvalidArgument
                    .Because("To replicate a change, copy the version onto itself: the bucket, key and version must be the same.")
                    .With("ArgumentName", "x-amz-copy-source");
}
