namespace Cairn.Objects.Layout;

/// <summary>An estimate of the space that a planned change needs on each drive.</summary>
/// <remarks>
/// The peak of a drive is the larger of two states. During the moves, it may receive all its new positions before it
/// drops any. During re-encoding, its use goes evenly from the old shards to the new ones, because partitions are
/// alike.
/// Limits: all data counts as STANDARD, and as evenly spread over the partitions.
/// </remarks>
/// <param name="ObjectBytes">The size of the stored objects without parity.</param>
/// <param name="StoredBytes">The size of the shards that each drive holds now, by the number of the drive.</param>
/// <param name="NeededBytes">
/// The additional space that each drive needs at its peak, by the number of the drive.
/// </param>
public sealed record SpaceForecast(long ObjectBytes, IReadOnlyList<long> StoredBytes, IReadOnlyList<long> NeededBytes)
{
    /// <summary>
    /// An allowance for the record that each position keeps of a version, and for partly used blocks.
    /// </summary>
    private const int OverheadBytesPerEntry = 1024;

    /// <summary>
    /// The share of the new shards that may exist before the old ones are freed, with a margin for skew.
    /// </summary>
    private const double WorkingShare = 0.1;

    private const long Mebibyte = 1 << 20;

    /// <param name="present">The layout before the change.</param>
    /// <param name="next">The planned layout.</param>
    /// <param name="space">The sizes of the data and the drives.</param>
    /// <param name="small">The largest size of a small piece, and its data shards under the planned layout.</param>
    /// <returns>Null if the size of the data is unknown.</returns>
    internal static SpaceForecast? Compute(
        StoreLayout present, StoreLayout next, StoreSpace space, (int MaxBytes, int DataShards) small)
    {
        if ((space.ObjectBytes ?? EstimateFromDrives(present, space)) is not { } objectBytes)
        {
            return null;
        }

        double overhead = (double)space.Entries * OverheadBytesPerEntry;

        // Only the total size is known, so as many bytes as possible count as small pieces.
        double smallBytes = Math.Min(objectBytes, (double)space.Entries * small.MaxBytes);
        double encodedBytes = BytesPerPosition(next.Standard);
        double[] stored = new double[next.Drives.Count];
        double[] moving = new double[next.Drives.Count];
        double[] final = new double[next.Drives.Count];
        ReadOnlySpan<ushort> target = MarginsOfLayout.GetTarget(next).Table.Span;
        for (int index = 0; index < target.Length; index++)
        {
            ErasureCode code = GetStoredCode(next, index / next.Width);
            double bytes = index % next.Width < code.Total ? BytesPerPosition(code) : 0;
            int holder = next.Table.Span[index];
            stored[holder] += bytes;
            moving[target[index]] += target[index] == holder ? 0 : bytes;
            final[target[index]] += encodedBytes;
        }

        return new SpaceForecast(
            objectBytes,
            [.. stored.Select(bytes => (long)bytes)],
            [.. stored.Select((_, drive) => ComputeNeed(drive))]);

        double BytesPerPosition(ErasureCode code)
        {
            int smallShards = code == next.Standard ? small.DataShards : code.DataShards;
            double shardBytes = ((objectBytes - smallBytes) / code.DataShards) + (smallBytes / smallShards);
            return (shardBytes + overhead) / StoreLayout.PartitionCount;
        }

        long ComputeNeed(int drive)
        {
            double working = next.CodeChange is null ? 0 : final[drive] * WorkingShare;
            return (long)Math.Ceiling(Math.Max(moving[drive], final[drive] - stored[drive]) + working);
        }
    }

    /// <summary>Returns a sentence about the drive that lacks the most space, or null if no drive lacks any.</summary>
    internal string? FindShortage(StoreLayout next, StoreSpace space)
    {
        string? worst = null;
        long worstLack = 0;
        foreach (int[] sharing in space.GroupByDevice(next))
        {
            long needed = sharing.Sum(drive => NeededBytes[drive]);
            if (needed == 0 || space.Find(next, sharing) is not { } known)
            {
                continue;
            }

            long available = known.AvailableBytes;
            if (needed - available > worstLack)
            {
                LayoutDrive drive = next.Drives[sharing[0]];
                worstLack = needed - available;
                worst = $"The file system of drive {drive.Id} on {drive.Node} needs about "
                    + $"{(needed + Mebibyte - 1) / Mebibyte} MiB more during the change, "
                    + $"but only {available / Mebibyte} MiB are available. Add drives, or delete data.";
            }
        }

        if (worst is not null && space.ObjectBytes is null)
        {
            return worst + " This estimate includes other files on the drives, because some buckets have not been "
                + "counted; 'cairn admin usage --keep' counts them.";
        }

        return worst;
    }

    /// <summary>
    /// Returns a sentence about the largest object that fits on the drives in both codes, or null if any object does.
    /// </summary>
    internal string? FindObjectLimit(StoreLayout next, StoreSpace space)
    {
        long largest = ObjectBytes;
        foreach (int[] sharing in space.GroupByDevice(next))
        {
            int shards = Math.Min(next.Width, sharing.Count(drive => next.Drives[drive].Duty == LayoutDuty.Active));
            if (shards > 0 && space.Find(next, sharing) is { } known)
            {
                long spare = Math.Max(0, known.AvailableBytes - sharing.Sum(drive => NeededBytes[drive]));
                largest = Math.Min(largest, spare / shards * next.Standard.DataShards);
            }
        }

        if (largest == ObjectBytes)
        {
            return null;
        }

        return "An object needs space in both codes while it is re-encoded. If one is larger than about "
            + $"{largest / Mebibyte} MiB, the change may wait until you delete data or enlarge the drives.";
    }

    private static ErasureCode GetStoredCode(StoreLayout layout, int partition) =>
        layout.CodeChange is { Stage: not CodeChangeStage.Joint } change && !change.Done.Contains(partition)
            ? change.OldStandard
            : layout.Standard;

    // The median ignores both a drive that is being rebuilt and one that also holds other files.
    private static long? EstimateFromDrives(StoreLayout layout, StoreSpace space)
    {
        double[] shares = new double[layout.Drives.Count];
        for (int index = 0; index < layout.Table.Length; index++)
        {
            ErasureCode code = GetStoredCode(layout, index / layout.Width);
            if (index % layout.Width < code.Total)
            {
                shares[layout.Table.Span[index]] += 1.0 / code.DataShards / StoreLayout.PartitionCount;
            }
        }

        List<double> estimates = [];
        foreach (int[] sharing in space.GroupByDevice(layout))
        {
            double share = sharing.Sum(drive => shares[drive]);
            if (share > 0 && space.Find(layout, sharing) is { } known)
            {
                estimates.Add((known.TotalBytes - known.FreeBytes) / share);
            }
        }

        estimates.Sort();
        return estimates.Count == 0 ? null : (long)estimates[estimates.Count / 2];
    }
}
