using Cairn.Admin.Calls;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Checks;
using Cairn.Objects.Jobs;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Operations;

/// <summary>Has the nodes check what is stored, and tells what they find.</summary>
internal static class HealOperations
{
    private static readonly S3Error NoCheck = new(
        "NoSuchCheck", StatusCodes.Status404NotFound, "No check has run since the nodes started. 'cairn admin heal' starts one.");

    public static async Task<S3Error?> GetAsync(AdminCall call) =>
        JobReports.OfCheck(await call.Services.Jobs.AskAsync(call.Cancellation)) is { } report
            ? await call.AnswerAsync(report, AdminJson.Default.HealReport)
            : NoCheck;

    public static async Task<S3Error?> StartAsync(AdminCall call)
    {
        HealReport report = await BeginAsync(call, await call.ReadAsync(AdminJson.Default.HealRequest));
        return await call.AnswerAsync(
            report, AdminJson.Default.HealReport, report.IsNew ? StatusCodes.Status202Accepted : StatusCodes.Status200OK);
    }

    /// <returns>The new check, or the one that is running already.</returns>
    /// <exception cref="S3Exception">The request names no bucket that exists.</exception>
    public static async Task<HealReport> BeginAsync(AdminCall call, HealRequest request)
    {
        if (string.IsNullOrEmpty(request.Bucket))
        {
            if (!string.IsNullOrEmpty(request.Prefix))
            {
                throw new S3Exception(S3Error.InvalidRequest.Because("To check only a prefix, also specify its bucket."));
            }
        }
        else if (await FindAsync(call, request.Bucket) is { } problem)
        {
            throw new S3Exception(problem);
        }

        // Once it has begun it ends, whether or not the client waits.
        (IReadOnlyList<NodeJobs> nodes, bool isNew) = await call.Services.Jobs.StartCheckAsync(
            new CheckRequest
            {
                Id = Guid.NewGuid().ToString("n"),
                Bucket = string.IsNullOrEmpty(request.Bucket) ? null : request.Bucket,
                Prefix = request.Prefix ?? "",
                Verifies = request.Verify,
            },
            CancellationToken.None);
        return JobReports.OfCheck(nodes, isNew)!;
    }

    private static async ValueTask<S3Error?> FindAsync(AdminCall call, string bucket)
    {
        ObjectResult<BucketDescription> found = await call.Services.Store.GetBucketAsync(bucket, call.Cancellation);
        return found.IsOk ? null : found.Error.ToS3();
    }
}
