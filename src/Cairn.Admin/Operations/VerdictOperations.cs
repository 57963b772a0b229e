using Cairn.Admin.Calls;
using Cairn.Admin.Doctor;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Objects.Formation;

namespace Cairn.Admin.Operations;

/// <summary>Says whether all is well, and how much room there is. Any number of pages may ask: they share one reading a second.</summary>
internal static class VerdictOperations
{
    public static async Task<S3Error?> GetAsync(AdminCall call)
    {
        AdminServices services = call.Services;
        MetricReading reading = await services.Metrics.ReadAsync(call.Cancellation);
        reading = await ServiceAdvice.AddAsync(reading, services, call.Cancellation);
        ClusterStatus cluster = reading.Cluster;
        if (reading.Drives.Any(pair => pair.Node.Name != reading.Node && ClusterAdvice.IsFailing(pair.Node, pair.Drive)))
        {
            // Only their own nodes know where drives are, and what is wrong with them.
            cluster = services.Cluster.Create(await services.Jobs.AskAsync(call.Cancellation), reading.Readiness);
        }

        LayoutState? layout = services.Layout is null || reading.Quorum.AbsentDrives > 0
            ? null
            : await services.Layout.GetAsync(call.Cancellation);
        string[] waiting = [.. layout?.Candidates.Select(candidate => candidate.Name) ?? []];
        return await call.AnswerAsync(
            ClusterVerdict.Of(reading with { Cluster = cluster }, waiting, call.Request.Time.GetUtcNow()), AdminJson.Default.VerdictReport);
    }

    public static async Task<S3Error?> GetCapacityAsync(AdminCall call)
    {
        MetricReading reading = await call.Services.Metrics.ReadAsync(call.Cancellation);
        return await call.AnswerAsync(reading.ComputeCapacity(call.Request.Time.GetUtcNow()), AdminJson.Default.CapacityReport);
    }
}
