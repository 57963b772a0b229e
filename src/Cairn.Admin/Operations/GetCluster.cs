using Cairn.Admin.Calls;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Objects.Jobs;

namespace Cairn.Admin.Operations;

internal static class GetCluster
{
    public static async Task<S3Error?> HandleAsync(AdminCall call)
    {
        ClusterJobs jobs = call.Services.Jobs;
        Task<ReadinessReport> readiness = call.Services.Readiness.RunAsync(call.Cancellation);
        IReadOnlyList<NodeJobs> told = call.Query("jobs") == "all" ? await jobs.AskAsync(call.Cancellation) : [jobs.Own];
        return await call.AnswerAsync(call.Services.Cluster.Create(told, await readiness), AdminJson.Default.ClusterStatus);
    }
}
