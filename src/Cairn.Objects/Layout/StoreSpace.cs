using Cairn.Primitives.Ids;

namespace Cairn.Objects.Layout;

/// <summary>What is known about the size of a store's data and of its drives.</summary>
public sealed record StoreSpace
{
    /// <summary>The size of all versions without parity, or null if some buckets have not been counted.</summary>
    public long? ObjectBytes { get; init; }

    /// <summary>The number of versions and delete markers. It is 0 if ObjectBytes is null.</summary>
    public long Entries { get; init; }

    /// <summary>The drives whose sizes are known.</summary>
    public IReadOnlyDictionary<DriveId, DriveSpace> Drives { get; init; } = new Dictionary<DriveId, DriveSpace>();

    /// <summary>The devices of the drives, as far as they are known. Drives on one device share its space.</summary>
    public IReadOnlyDictionary<DriveId, string> Devices { get; init; } = new Dictionary<DriveId, string>();

    /// <summary>
    /// Computes how many bytes of objects a layout can hold after its change, before a drive is full.
    /// </summary>
    /// <returns>Null if the size of a drive is unknown.</returns>
    public long? ComputeUsableBytes(StoreLayout layout)
    {
        ArgumentNullException.ThrowIfNull(layout);
        StoreLayout target = MarginsOfLayout.GetTarget(layout);
        double bytesPerPosition = double.MaxValue;
        foreach (int[] sharing in GroupByDevice(target))
        {
            int positions = sharing.Sum(drive => target.Table.Span.Count((ushort)drive));
            if (positions == 0)
            {
                continue;
            }

            if (Find(target, sharing) is not { } space)
            {
                return null;
            }

            bytesPerPosition = Math.Min(bytesPerPosition, (double)space.TotalBytes / positions);
        }

        return (long)(bytesPerPosition * StoreLayout.PartitionCount * target.Standard.DataShards);
    }

    /// <summary>Returns the numbers of the drives, grouped by the file system that they share.</summary>
    internal IEnumerable<int[]> GroupByDevice(StoreLayout layout) => layout.Drives.Index()
        .GroupBy(drive => Devices.GetValueOrDefault(drive.Item.Id, drive.Item.Id.ToString()), drive => drive.Index)
        .Select(sharing => sharing.ToArray());

    /// <summary>
    /// Returns the space of the file system that the drives share, or null if none of them reports it.
    /// </summary>
    internal DriveSpace? Find(StoreLayout layout, int[] sharing) => sharing
        .Select(drive => Drives.TryGetValue(layout.Drives[drive].Id, out DriveSpace space) ? space : (DriveSpace?)null)
        .FirstOrDefault(space => space is not null);
}
