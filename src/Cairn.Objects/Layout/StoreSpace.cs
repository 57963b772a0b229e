using Cairn.Drives;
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

    /// <summary>Returns the path of a drive, or null if the drive has not reported its location.</summary>
    public string? FindPath(DriveId drive) => FindLocation(drive)?.Path;

    internal DriveLocation? FindLocation(DriveId drive) => Drives.GetValueOrDefault(drive).Location;

    /// <summary>Returns a drive's even share of the space that it has with others, or null if it is unknown.</summary>
    public long? FindShareBytes(LayoutDrive drive)
    {
        ArgumentNullException.ThrowIfNull(drive);
        if (!Drives.TryGetValue(drive.Id, out DriveSpace space))
        {
            return null;
        }

        DriveSpace[] sharing =
            space.Location is { } own ? [.. Drives.Values.Where(other => other.Location?.Pool == own.Pool)] : [space];
        return DriveSpace.Sum(sharing).TotalBytes / sharing.Length;
    }

    /// <summary>
    /// Computes how many bytes of objects a layout can hold after its change, before a drive is full.
    /// </summary>
    /// <returns>Null if the size of a drive is unknown.</returns>
    public long? ComputeUsableBytes(StoreLayout layout)
    {
        ArgumentNullException.ThrowIfNull(layout);
        return ComputePresentUsableBytes(MarginsOfLayout.GetTarget(layout));
    }

    /// <summary>Computes the same for the present table, and for the old code while the code is changing.</summary>
    public long? ComputePresentUsableBytes(StoreLayout layout)
    {
        ArgumentNullException.ThrowIfNull(layout);
        ErasureCode code = layout.CodeChange?.OldStandard ?? layout.Standard;
        ushort[] holders = [.. layout.Table.ToArray().Where((_, index) => index % layout.Width < code.Total)];
        double bytesPerPosition = double.MaxValue;
        foreach (int[] sharing in GroupByDevice(layout))
        {
            int positions = sharing.Sum(drive => holders.AsSpan().Count((ushort)drive));
            if (positions == 0)
            {
                continue;
            }

            if (Find(layout, sharing) is not { } space)
            {
                return null;
            }

            bytesPerPosition = Math.Min(bytesPerPosition, (double)space.TotalBytes / positions);
        }

        return (long)(bytesPerPosition * StoreLayout.PartitionCount * code.DataShards);
    }

    /// <summary>Returns the numbers of the drives, grouped by the file system that they share.</summary>
    internal IEnumerable<int[]> GroupByDevice(StoreLayout layout) => layout.Drives.Index()
        .GroupBy(drive => FindLocation(drive.Item.Id)?.Pool ?? drive.Item.Id.ToString(), drive => drive.Index)
        .Select(sharing => sharing.ToArray());

    /// <summary>
    /// Returns the space of the file system that the drives share, or null if none of them reports it.
    /// </summary>
    internal DriveSpace? Find(StoreLayout layout, int[] sharing)
    {
        DriveId[] known = [.. sharing.Select(drive => layout.Drives[drive].Id).Where(Drives.ContainsKey)];
        return known.Length == 0 ? null : DriveSpace.Sum(known.Select(drive => Drives[drive]));
    }
}
