using Cairn.Admin.Calls;
using Cairn.Admin.Status;
using Cairn.Objects;
using Cairn.Objects.Layout;
using Cairn.Objects.Usage;

namespace Cairn.Admin.Operations;

/// <summary>Collects the sizes that the plan of a layout change needs.</summary>
internal static class LayoutSpace
{
    public static async Task<StoreSpace> ReadAsync(AdminServices services, CancellationToken cancellationToken)
    {
        MetricReading reading = await services.Metrics.ReadAsync(cancellationToken);
        UsageTotals? stored = (reading with { Buckets = await ReadBucketsAsync(services, cancellationToken) }).Stored;
        return services.Store.Safety.GetSpace() with { ObjectBytes = stored?.Bytes, Entries = stored?.Entries ?? 0 };
    }

    // A damaged record must not prevent a layout change. The plan then relies on the sizes of the file systems.
    private static async Task<IReadOnlyList<BucketUsage>?> ReadBucketsAsync(
        AdminServices services, CancellationToken cancellationToken)
    {
        try
        {
            return await services.Store.Usage.ReadAllAsync(cancellationToken);
        }
        catch (Exception damage) when (damage is InvalidDataException or RecordFormatException)
        {
            return null;
        }
    }
}
