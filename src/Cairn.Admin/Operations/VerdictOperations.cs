using Cairn.Admin.Calls;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Objects.Formation;

namespace Cairn.Admin.Operations;

/// <summary>Reports the health and the capacity of the store.</summary>
internal static class VerdictOperations
{
    public static async Task<S3Error?> GetAsync(AdminCall call)
    {
        AdminServices services = call.Services;
        VerdictReport verdict = await VerdictSource.ReadAsync(services, call.Request.Time, call.Cancellation);

        // Finding the nodes that wait to join takes a majority of the nodes, and they do not affect the store's health.
        if (services.Layout is not null && verdict is { Missing.Count: 0, PartitionsAtRisk: 0, PartitionsWithoutWrites: 0 })
        {
            LayoutState? layout = await services.Layout.GetAsync(call.Cancellation);
            const string Message = "This node is waiting to join the store. Add it to the layout, or stop it.";
            IEnumerable<Advice> waiting =
                (layout?.Candidates ?? []).Select(candidate => new Advice("drivesWait", candidate.Name, Message, ClusterAdvice.Warn));
            verdict = verdict with { Advice = [.. verdict.Advice, .. waiting] };
        }

        return await call.AnswerAsync(verdict, AdminJson.Default.VerdictReport);
    }

    public static async Task<S3Error?> GetCapacityAsync(AdminCall call)
    {
        MetricReading reading = await call.Services.Metrics.ReadAsync(call.Cancellation);
        return await call.AnswerAsync(reading.ComputeCapacity(call.Request.Time.GetUtcNow()), AdminJson.Default.CapacityReport);
    }
}
