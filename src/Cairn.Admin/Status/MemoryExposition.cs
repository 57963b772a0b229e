using Cairn.Client.Admin;
using Cairn.Primitives.Memory;
using Cairn.Telemetry.Metrics;

namespace Cairn.Admin.Status;

/// <summary>Reads the memory budget for the metrics and the doctor.</summary>
internal static class MemoryExposition
{
    public const string Queries = "queries";

    public static MemoryReport Read(MemoryBudget budget) => new(
        budget.Limit.Bytes,
        budget.ToString(),
        [
            Read("small_requests", budget.SmallRequests),
            Read("large_requests", budget.LargeRequests),
            Read("downloads", budget.Downloads),
            Read(Queries, budget.Queries),
        ]);

    public static void Write(MetricWriter writer, MemoryReport memory)
    {
        writer.Write(CairnMetrics.MemoryLimit, memory.LimitBytes);
        WriteShares(CairnMetrics.MemoryCapacity, share => share.CapacityBytes);
        WriteShares(CairnMetrics.MemoryUsed, share => share.UsedBytes);
        WriteShares(CairnMetrics.MemoryWaiting, share => share.Waiting);
        WriteShares(CairnMetrics.MemoryRefused, share => share.Refused);

        void WriteShares(MetricFamily family, Func<MemoryShareReport, long> value)
        {
            writer.Begin(family);
            foreach (MemoryShareReport share in memory.Shares)
            {
                writer.Add(value(share), ("share", share.Name));
            }
        }
    }

    private static MemoryShareReport Read(string name, MemoryShare share) =>
        new(name, share.CapacityBytes, share.UsedBytes, share.Waiting, share.Refused);
}
