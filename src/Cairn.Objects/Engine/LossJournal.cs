using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine;

/// <summary>The durable list of the slots whose value cannot be read.</summary>
/// <remarks>
/// Purpose: the list must be writable without a quorum. Each drive of a slot's partition therefore stores a line in its
/// journal, under an ID that no drive has. A line is only a hint, so a slot is examined again before it is changed.
/// Concurrency: any caller.
/// See: docs/design/lost-versions.md.
/// </remarks>
internal sealed class LossJournal(StoreEngine engine)
{
    private const int PageSize = 256;
    private const int MaxSuspects = 10_000;

    private readonly ConcurrentQueue<RepairTicket> _suspects = [];

    /// <summary>Takes the place of a drive's ID in the line of every listed slot.</summary>
    public static DriveId Unreadable { get; } = new(new Guid("ffffffff-ffff-ffff-ffff-fffffffffffe"));

    /// <summary>Marks a second line, which says that the slot's value may never have been acknowledged.</summary>
    public static DriveId Undecided { get; } = new(new Guid("ffffffff-ffff-ffff-ffff-fffffffffffd"));

    /// <summary>Marks a second line, which says that the value's shards were readable, but wrong.</summary>
    public static DriveId Corrupt { get; } = new(new Guid("ffffffff-ffff-ffff-ffff-fffffffffffc"));

    /// <summary>Marks a line that stands for a range which was restored without proof, and not for a slot.</summary>
    public static DriveId Unproven { get; } = new(new Guid("ffffffff-ffff-ffff-ffff-fffffffffff7"));

    /// <summary>Called when a slot needs to be examined. It must return at once.</summary>
    public Action? Suspected { get; set; }

    /// <summary>Has a slot examined in the background, and listed if it cannot be read.</summary>
    public void Suspect(RegisterKey key, VersionId slot)
    {
        if (_suspects.Count < MaxSuspects)
        {
            _suspects.Enqueue(new RepairTicket(key, slot));
        }

        Suspected?.Invoke();
    }

    public IReadOnlyList<RepairTicket> TakeSuspects()
    {
        List<RepairTicket> taken = [];
        while (taken.Count < MaxSuspects && _suspects.TryDequeue(out RepairTicket suspect))
        {
            taken.Add(suspect);
        }

        return taken;
    }

    /// <summary>Lists a slot on the drives of its partition. Returns false if none of them stored the line.</summary>
    public ValueTask<bool> TryAddAsync(RegisterKey key, VersionId slot, bool isUndecided) =>
        TryAddAsync(key, slot, isUndecided ? [Unreadable, Undecided] : [Unreadable]);

    public ValueTask<bool> TryAddCorruptAsync(RegisterKey key, VersionId slot) => TryAddAsync(key, slot, [Unreadable, Corrupt]);

    public async ValueTask<bool> TryAddAsync(RegisterKey key, VersionId slot, DriveId[] marks)
    {
        // No entry has this ballot, so the commit changes only the journal.
        CommitRequest line = new(key, slot, engine.Clock.Next(), marks);
        DriveFault[] faults = await Task.WhenAll(DrivesOf(key).Select(drive => drive.CommitAsync(line).AsTask()));
        return faults.Contains(DriveFault.None);
    }

    /// <summary>Removes the lines of a slot from all drives, unless they were written after this one.</summary>
    public async ValueTask RemoveAsync(MissedWrite line)
    {
        MissedWrite[] lines = line.Drive == Unproven
            ? [line]
            : [line with { Drive = Unreadable }, line with { Drive = Undecided }, line with { Drive = Corrupt }];
        await Task.WhenAll(engine.Drives.Where(Responds).Select(drive => drive.ClearMissedAsync(lines).AsTask()));
    }

    /// <summary>Returns the lines of one register.</summary>
    public async ValueTask<List<MissedWrite>> FindAsync(
        DriveId mark, RegisterKey key, CancellationToken cancellationToken)
    {
        // A journal is listed after a key, so the listing starts at one that sorts just before this register.
        byte[] before = key.Encoded.Span.TrimEnd((byte)0).ToArray();
        before[^1]--;
        return await ReadAsync(mark, DrivesOf(key), RegisterKey.FromEncoded([.. before, 0xFF]), cancellationToken)
            .TakeWhile(line => line.Key <= key)
            .Where(line => line.Key == key)
            .ToListAsync(cancellationToken);
    }

    public async ValueTask<bool> HasAsync(
        DriveId mark, RegisterKey key, VersionId slot, CancellationToken cancellationToken) =>
        (await FindAsync(mark, key, cancellationToken)).Exists(line => line.Slot == slot);

    /// <summary>Merges the lines of those drives that respond, in key order and with one line for each slot.</summary>
    public static async IAsyncEnumerable<MissedWrite> ReadAsync(
        DriveId mark,
        IEnumerable<DriveHandle> drives,
        RegisterKey? after,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        DriveHandle[] sources = [.. drives.Where(Responds)];
        do
        {
            DriveResult<IReadOnlyList<MissedWrite>>[] replies = await Task
                .WhenAll(sources.Select(drive => drive.ListMissedAsync(mark, after, PageSize).AsTask()))
                .WaitAsync(cancellationToken);
            IReadOnlyList<MissedWrite>[] pages = [.. replies.Where(reply => reply.IsOk).Select(reply => reply.Value!)];
            RegisterKey? end = pages.Where(page => page.Count >= PageSize).Min(page => (RegisterKey?)page[^1].Key);
            IEnumerable<MissedWrite> merged = pages.SelectMany(page => page)
                .Where(line => end is null || line.Key <= end)
                .OrderBy(line => line.Key)
                .ThenByDescending(line => line.Ballot)
                .DistinctBy(line => (line.Key, line.Slot));
            foreach (MissedWrite line in merged)
            {
                yield return line;
            }

            after = end;
        }
        while (after is not null);
    }

    private static bool Responds(DriveHandle drive) => drive.State != DriveState.Offline && !drive.Timing.IsSilent;

    private IEnumerable<DriveHandle> DrivesOf(RegisterKey key) => engine.PartitionOf(key).Drives
        .SelectMany(replica => replica.Members)
        .Select(member => member.Drive)
        .Where(Responds);
}
