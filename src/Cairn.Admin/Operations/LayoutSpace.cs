using Cairn.Admin.Calls;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Objects;
using Cairn.Objects.Layout;
using Cairn.Objects.Usage;
using Cairn.Primitives.Ids;

namespace Cairn.Admin.Operations;

/// <summary>Collects the sizes that the plan of a layout change needs.</summary>
internal static class LayoutSpace
{
    public static async Task<StoreSpace> ReadAsync(AdminServices services, CancellationToken cancellationToken)
    {
        MetricReading reading = await services.Metrics.ReadAsync(cancellationToken);
        UsageTotals? stored = (reading with { Buckets = await ReadBucketsAsync(services, cancellationToken) }).Stored;

        // The reading lacks the drives of this node that are waiting to be added.
        Dictionary<string, string> devices = await services.Metrics.Devices.FindAsync(
            services.Store.Healing.GetOwnDrives().Where(drive => drive.Problem is null).Select(drive =>
                new DriveStatus { Id = drive.Drive, Path = drive.Path, State = "online", Healing = "idle" }));
        return new StoreSpace
        {
            ObjectBytes = stored?.Bytes,
            Entries = stored?.Entries ?? 0,
            Devices = devices.ToDictionary(pair => new DriveId(Guid.Parse(pair.Key)), pair => pair.Value),
            Drives = services.Store.Healing.GetStatus().Drives
                .Where(drive => drive is { TotalBytes: > 0, FreeBytes: not null })
                .ToDictionary(drive => drive.Drive, drive =>
                    new DriveSpace(drive.TotalBytes!.Value, drive.FreeBytes!.Value)),
        };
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
