using System.Collections.Immutable;
using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Salvage;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Disks;

namespace Cairn.TestSupport.Simulation.Drives;

/// <summary>Models a gap in the log of a disk. The gap begins when this object is created.</summary>
/// <remarks>Not modeled: later changes of the same rows, and the changes of the status, the journal and shard files in the gap.</remarks>
internal sealed class SimLogGap(SimDisk disk)
{
    private readonly Dictionary<IndexFamily, ImmutableSortedSet<IndexRow>> _before =
        new[] { IndexFamily.Heads, IndexFamily.Versions, IndexFamily.Shards }.ToDictionary(family => family, disk.Tables.Table);

    private readonly List<IndexChange> _undo = [];
    private BallotWindow _window = new(ReadHighest(disk), default);

    /// <summary>Makes the only entry of a head pending again, as if its commit had never arrived.</summary>
    public static void UndoCommit(SimDisk disk, IndexRow row)
    {
        RegisterHead head = RegisterHead.Decode(row.Key, row.Value);
        head = head with { Entries = [head.Entries[0] with { IsCommitted = false }] };
        disk.Tables.Replace(IndexFamily.Heads, row, row with { Value = head.Encode(row.Key) });
    }

    /// <summary>Ends the gap.</summary>
    public void End()
    {
        foreach ((IndexFamily family, ImmutableSortedSet<IndexRow> before) in _before)
        {
            _undo.AddRange(disk.Tables.Table(family).Except(before).Select(row => new IndexChange(family, row.Key, default, true)));
            _undo.AddRange(before
                .Where(row => disk.Tables.Find(family, row.Key)?.Value.AsSpan().SequenceEqual(row.Value) != true)
                .Select(row => new IndexChange(family, row.Key, row.Value, false)));
        }

        ExtendPeriod();
    }

    /// <summary>Lets the period include the latest write. A real one ends with the first write behind the gap.</summary>
    public void ExtendPeriod() => _window = _window with { UpTo = ReadHighest(disk) };

    /// <summary>Undoes the changes in the gap without any record of it. The node must be down.</summary>
    public void Undo() => disk.Tables.Apply(_undo);

    /// <summary>Undoes the changes in the gap, and records the loss as the repair does. The node must be down.</summary>
    public ValueTask LoseAsync(DriveId drive)
    {
        Undo();
        IndexLosses losses = new() { Records = [default], LogGap = _window };
        return SimIndexRepair.FinishAsync(disk, drive, losses);
    }

    private static Ballot ReadHighest(SimDisk disk) =>
        SystemRow.DecodeBallot(SystemRow.HighestKey, disk.Tables.Find(IndexFamily.System, SystemRow.HighestKey)!.Value);
}
