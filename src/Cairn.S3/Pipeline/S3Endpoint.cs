using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Http.Xml;
using Cairn.S3.Replication;
using Cairn.S3.Requests;
using Cairn.S3.Routing;

namespace Cairn.S3.Pipeline;

/// <summary>The S3 API: all requests that no other protocol claims.</summary>
public sealed class S3Endpoint(HostStyle hosts) : IRequestEndpoint
{
    public bool UsesDrives => true;

    public S3Error? Route(S3Call call)
    {
        if (IsForS3Control(call))
        {
            return S3Error.MethodNotAllowed.Because(
                "S3 Control is not implemented. To manage bucket tags, use GetBucketTagging and PutBucketTagging.");
        }

        string? hostBucket = hosts.FindBucket(call.Request.Headers.Host.ToString());
        if (!S3Address.TryParse(hostBucket, call.Target.Path, out S3Address address))
        {
            return S3Error.InvalidUri;
        }

        call.Address = address;
        bool hasCopySource = call.Request.Headers.ContainsKey("x-amz-copy-source")
            || call.Query.FindHeader("x-amz-copy-source") is not null;
        call.Match = OperationTable.Match(call.Request.Method, address.Level, call.Query, hasCopySource);
        return null;
    }

    /// <summary>
    /// By the operation's row. Then comes what all operations have in common, and the headers and parameters that this one must not
    /// ignore.
    /// </summary>
    public S3Error? Authorize(S3Call call) =>
        (IsAnonymousForBucket(call) ? CheckExists(call) : null)
            ?? OperationAuthorization.Check(call, call.Match)
            ?? CommonHeaders.Check(call)
            ?? OperationTable.InputsOf(call.Operation!).Check(call)
            ?? CheckExists(call);

    // A bucket of that name that somebody makes from now on is not the one that was decided about.
    private static S3Error? CheckExists(S3Call call) =>
        call.BucketModel.Owner is null && call.Operation!.Name != "CreateBucket" ? S3Error.NoSuchBucket : null;

    // As at AWS, anybody may learn that a bucket does not exist. A scrape of MinIO's metrics without a token ends here too, and is denied.
    private static bool IsAnonymousForBucket(S3Call call) =>
        call.Signature.Signer is null && call.Operation is not null && BucketName.IsValid(call.Bucket) && call.Bucket != "minio";

    // Terraform asks S3 Control for the tags of a bucket. On MethodNotAllowed in the format of that API, it asks S3 instead.
    private static bool IsForS3Control(S3Call call) =>
        call.Target.Path.StartsWith("/v20180820/tags/arn", StringComparison.Ordinal)
        && call.Request.Headers.ContainsKey("x-amz-account-id");

    // Only a preflight comes this far without an operation.
    public async Task<S3Error?> RunAsync(S3Call call)
    {
        if (call.Operation?.Memory(call) is { } bytes && await call.Memory.ReserveAsync(call, bytes) is { } refusal)
        {
            return refusal;
        }

        ModeHeader.Apply(call);
        if (!CorsAnswer.IsPreflight(call) && VersionName.IsOrigin(call.Query.Find("versionId"), out _)
            && !ReplicationHeaders.MakeVersion(call))
        {
            await VersionName.FindAsync(call);
        }

        return await (call.Operation?.Handler ?? CorsAnswer.HandlePreflightAsync)(call);
    }

    public S3Error Complete(S3Call call, S3Error error) => RequestErrors.Complete(call, error);

    public Task WriteErrorAsync(S3Call call, S3Error error) =>
        IsForS3Control(call) ? ErrorDocument.WriteWrappedAsync(call, error) : ErrorDocument.WriteAsync(call, error);
}
