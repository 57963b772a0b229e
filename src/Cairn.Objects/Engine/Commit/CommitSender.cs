using System.Diagnostics;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Engine.Commit;

/// <summary>
/// Notifies drives in the background that a value is chosen, and starts the collection of tombstones.
/// </summary>
/// <remarks>
/// Purpose: safety never depends on a commit. A commit lets reads finish in one round trip, and lets drives drop
/// superseded values.
/// Steps: (1) Send the commit to the drives that hold the value. It names the drives that missed the value, and the
/// recipients record those in their journals. (2) If the value is a removal that every drive of the partition has
/// committed, pass it to TombstoneQueue for collection.
/// Failure: a lost commit leaves a pending entry, which the next reader or PendingWatch makes certain again. If a drive
/// misses a tombstone, the tombstone stays until healing has copied it to that drive.
/// Concurrency: any caller. AdmitAsync delays new writes while too many commits are in flight.
/// </remarks>
internal sealed class CommitSender(BackgroundWork background, int maxBacklog, TombstoneQueue tombstones)
{
    private readonly Lock _gate = new();
    private readonly Queue<TaskCompletionSource> _waiting = [];
    private int _underWay;

    /// <summary>Called for each drive that missed a write: before the commit, and again after it.</summary>
    public Action<DriveHandle>? Missed { get; set; }

    /// <summary>Called when the drives have noted a change for the change log.</summary>
    public Action? Noted { get; set; }

    /// <summary>Called after the commit of a value that may have an outdated erasure code.</summary>
    public Action<RegisterKey, VersionId>? Outdated { get; init; }

    /// <summary>
    /// Returns the kind of change that the change log would record for a value. The arguments are the register, whether
    /// the value is a removal, whether it is an amendment, and its body.
    /// </summary>
    public Func<RegisterKey, bool, bool, ReadOnlyMemory<byte>, ChangeKind> KindOf { get; set; } = static (_, _, _, _) => ChangeKind.None;

    /// <summary>
    /// Returns whether the change log has a follower. If it has, drives must note the change, even if the write began
    /// before the follower did.
    /// </summary>
    public Func<ValueTask<bool>> IsFollowed { get; set; } = static () => ValueTask.FromResult(false);

    private bool HasSpace => Volatile.Read(ref _underWay) < maxBacklog;

    /// <summary>
    /// Waits while the backlog of commits is full. Dispose the result when the write ends, whatever its outcome.
    /// </summary>
    /// <remarks>
    /// Each commit that ends wakes one waiting writer. A writer that fails sends no commit, so it must wake the next
    /// writer itself.
    /// </remarks>
    public async ValueTask<Admission> AdmitAsync(CancellationToken cancellationToken)
    {
        while (!HasSpace)
        {
            TaskCompletionSource waiter = new(TaskCreationOptions.RunContinuationsAsynchronously);
            lock (_gate)
            {
                _waiting.Enqueue(waiter);
            }

            // The last commit may have ended just before this writer entered the queue.
            PassOn();
            await using CancellationTokenRegistration registration =
                cancellationToken.Register(() => waiter.TrySetCanceled(cancellationToken));
            await waiter.Task;
        }

        return new Admission(this);
    }

    /// <summary>
    /// Commits a chosen proposal on the positions that hold it, and reports that all others missed it.
    /// </summary>
    public void Send(Partition partition, Proposal proposal, PositionSet holders)
    {
        try
        {
            CommitInvariants.CheckHolders(partition, proposal, holders);
        }
        catch (UnreachableException broken)
        {
            // This runs on the thread of a drive or a timer, where no request would catch the exception.
            background.NoteFailure(broken);
            return;
        }

        PositionSet missing = partition.All - holders;
        DriveId[] missed = Tell(partition, missing, proposal.IsOutdated);
        Start(
            partition,
            new CommitRequest(proposal.Key, proposal.Slot, proposal.Ballot, missed),
            ChangeOf(proposal),
            holders,
            proposal is { IsRemoved: true, IsKept: false } && missing.IsEmpty);
    }

    /// <summary>Commits a chosen entry that a reader found uncommitted after its coordinator had disappeared.</summary>
    /// <remarks>
    /// Once the entry is committed, nothing else shows that a drive may lack it. The commit therefore reports every
    /// drive as having missed the entry unless it is known to hold it. A false report is harmless, because healing
    /// checks a drive before it copies anything.
    /// </remarks>
    public void SendFound(Partition partition, RegisterKey key, ValueGroup group)
    {
        PositionSet missing = partition.All - group.VotersAtBallot;
        DriveId[] missed = Tell(partition, missing, OlderCodes.MayBeOutdated(partition.Layout, group.Entry));
        Start(
            partition,
            new CommitRequest(key, group.Entry.Slot, group.Ballot, missed),
            KindOf(key, group.Entry.IsRemoved, false, group.Entry.Body),
            group.VotersAtBallot,
            group.Entry.IsRemoved && missing.IsEmpty);
    }

    /// <summary>
    /// Commits on a drive that accepted the value after the others were notified that it had missed it.
    /// </summary>
    public void SendLate(Partition partition, Proposal proposal, int position) => Start(
        partition,
        new CommitRequest(proposal.Key, proposal.Slot, proposal.Ballot, []),
        ChangeOf(proposal),
        PositionSet.Of(position),
        isForgotten: false);

    /// <summary>Notes a chosen value for the change log, although another has replaced it before its commit.</summary>
    public void NoteSuperseded(Partition partition, Proposal proposal) => background.Start(async _ =>
    {
        ChangeKind change = await FindNoteAsync(proposal);
        if (change != ChangeKind.None)
        {
            ChangeNote[] notes = [new(proposal.Key, proposal.Slot, proposal.Ballot, change)];
            await Task.WhenAll(partition.Drives
                .SelectMany(replica => replica.Members)
                .Select(member => member.Drive.AddNotesAsync(notes).AsTask()));
        }
    });

    /// <summary>Returns what the commit of a value must note for the change log: None if nobody follows it.</summary>
    public async ValueTask<ChangeKind> FindNoteAsync(Proposal proposal)
    {
        ChangeKind change = ChangeOf(proposal);
        return await MustNoteAsync(change) ? change : ChangeKind.None;
    }

    private ChangeKind ChangeOf(Proposal proposal) => proposal.IsNoted
        ? ChangeKind.None
        : KindOf(proposal.Key, proposal.IsRemoved, proposal.IsAmendment, proposal.Body);

    private ValueTask<bool> MustNoteAsync(ChangeKind change) =>
        change == ChangeKind.None ? ValueTask.FromResult(false) : IsFollowed();

    private DriveId[] Tell(Partition partition, PositionSet missing, bool isOutdated)
    {
        if (missing.IsEmpty && !isOutdated)
        {
            return [];
        }

        List<DriveId> missed = isOutdated ? [LateWrites.Mark] : [];
        foreach (int position in missing)
        {
            foreach (DriveReplica member in partition.Drives[position].Members)
            {
                missed.Add(member.Id);
                Missed?.Invoke(member.Drive);
            }
        }

        return [.. missed];
    }

    private void Start(
        Partition partition, CommitRequest request, ChangeKind change, PositionSet holders, bool isForgotten)
    {
        if (!background.TryBegin())
        {
            return;
        }

        Interlocked.Increment(ref _underWay);
        _ = SendAsync(partition, request, change, holders, isForgotten);
    }

    private async Task SendAsync(
        Partition partition, CommitRequest request, ChangeKind change, PositionSet holders, bool isForgotten)
    {
        try
        {
            if (await MustNoteAsync(change))
            {
                request = request with { Noted = change };
            }

            // (1)
#pragma warning disable CA2012 // All calls start before the first is awaited, and each is awaited once.
            ValueTask<DriveFault>[] calls = new ValueTask<DriveFault>[holders.Count];
            int count = 0;
            foreach (int position in holders)
            {
                calls[count++] = partition.Drives[position].CommitAsync(request);
            }

            bool isEverywhere = true;
            foreach (ValueTask<DriveFault> call in calls)
            {
                isEverywhere &= await call == DriveFault.None;
            }
#pragma warning restore CA2012

            if (request.Noted != ChangeKind.None)
            {
                Noted?.Invoke();
            }

            // Only now do the journals have their lines. After a slow commit, healing has looked at them too early.
            if (request.Missed.Count > 0)
            {
                ReportJournaled(partition, request);
            }

            // (2)
            if (isForgotten && isEverywhere)
            {
                await tombstones.AddAsync(partition, request.Key, request.Slot, request.Ballot);
            }
        }
#pragma warning disable CA1031 // No caller awaits this task, so a bug in a drive would otherwise go unnoticed.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            background.NoteFailure(failure);
        }
        finally
        {
            Done();
        }
    }

    private void ReportJournaled(Partition partition, CommitRequest request)
    {
        foreach (DriveReplica member in partition.Drives.SelectMany(replica => replica.Members))
        {
            if (request.Missed.Contains(member.Id))
            {
                Missed?.Invoke(member.Drive);
            }
        }

        if (request.Missed.Contains(LateWrites.Mark))
        {
            Outdated?.Invoke(request.Key, request.Slot);
        }
    }

    private void Done()
    {
        Interlocked.Decrement(ref _underWay);
        PassOn();
        background.End();
    }

    private void PassOn()
    {
        // A writer enters the queue and then reads the backlog, and a commit leaves the backlog and then reads the
        // queue. With the barrier, at least one of them sees the other, so writes need no lock while nobody waits.
        Interlocked.MemoryBarrier();
        if (_waiting.Count == 0)
        {
            return;
        }

        lock (_gate)
        {
            if (HasSpace)
            {
                WakeNext();
            }
        }
    }

    // The caller holds the lock. Skip canceled waiters: they cannot be woken, and the next waiter would lose its turn.
    private void WakeNext()
    {
        while (_waiting.TryDequeue(out TaskCompletionSource? next) && !next.TrySetResult())
        {
        }
    }

    /// <summary>The permission for one write. Disposing it wakes the next writer if the backlog has space.</summary>
    public readonly struct Admission(CommitSender sender) : IDisposable
    {
        public void Dispose() => sender.PassOn();
    }
}
