using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives;

/// <summary>A local or remote drive. It stores shards, and registers whose operations are ordered per key.</summary>
/// <remarks>
/// Purpose: this is the only interface between the object layer and the hardware. The register operations are those of
/// the commit protocol (docs/design/consistency.md). A drive knows nothing of quorums, erasure codes or S3.
/// Failure: every operation returns a DriveFault instead of throwing; only cancellation throws. After a Timeout or a
/// cancellation, a write may or may not have happened.
/// Concurrency: any number of callers may call at once. Operations on one register take effect in a single order.
/// Ownership: the drive does not keep a caller's buffer after the call completes. Returned buffers belong to the
/// caller.
/// </remarks>
public interface IDrive : IAsyncDisposable
{
    DriveId Id { get; }

    DriveState State { get; }

    /// <summary>
    /// Raised after the drive's state, or anything else that it reports about itself, has changed. The handler must
    /// return at once.
    /// </summary>
    /// <remarks>A drive whose state changes only when its owner closes it never raises this event.</remarks>
    event Action<IDrive>? Changed
    {
        add { }
        remove { }
    }

    /// <summary>
    /// Returns the slots whose value has been pending for so long that its coordinator may have failed.
    /// </summary>
    /// <remarks>
    /// The result comes from memory and is empty for a remote drive, because each node watches its own drives.
    /// </remarks>
    IReadOnlyList<PendingSlot> FindPending(TimeSpan age) => [];

    /// <summary>
    /// The time since the drive has found the values that its previous run left pending, or null while it is still
    /// looking for them. <see cref="FindPending"/> returns them for this age.
    /// </summary>
    TimeSpan? RecallAge => TimeSpan.MaxValue;

    /// <summary>How far the rebuild has come. It is null unless the drive is local and recovering.</summary>
    RebuildCheckpoint? Rebuild => null;

    /// <summary>Starts to store a changed copy of <see cref="Rebuild"/>. A failure is not reported.</summary>
    void SaveRebuild(RebuildCheckpoint checkpoint)
    {
    }

    /// <summary>Returns a view of this drive whose calls carry the given layout epoch.</summary>
    /// <remarks>
    /// Behind a fence (EpochFence), accepts, prepares, reads, listings and evictions from an obsolete epoch return
    /// Fenced. Calls made without this method carry epoch 0, which stands for a layout that has never changed. Calls
    /// that decide nothing use EveryEpoch. Do not dispose the returned view.
    /// </remarks>
    IDrive At(long epoch) => this;

    /// <summary>An epoch that is valid under every layout. Use it to scan what a drive holds.</summary>
    const long EveryEpoch = long.MaxValue;

    /// <summary>
    /// Accepts a value as pending, unless its ballot is below a promise or below another accepted ballot of the
    /// register (phase 2 of Paxos). The value is durable on success. Returns NotFound if the value refers to a shard
    /// that is neither inline in the request nor on this drive. A shard is on the drive if it is sealed, or if an entry
    /// of any register refers to it.
    /// </summary>
    /// <remarks>
    /// Repeating an accept with the same slot and ballot succeeds. If a slot's value is still pending, the same value
    /// (birth, body, data and tombstone flag) under a higher ballot replaces it. All other entries stay until a commit
    /// drops them, because a pending entry with a lower ballot may have been chosen, and the commit of a lower ballot
    /// says nothing about higher ones.
    /// </remarks>
    ValueTask<DriveResult<AcceptReply>> AcceptAsync(AcceptRequest request, CancellationToken cancellationToken);

    /// <summary>
    /// Promises to accept nothing below the ballot (phase 1 of Paxos). The promise is durable on success.
    /// </summary>
    /// <param name="key">The register.</param>
    /// <param name="ballot">Must be above every ballot that was promised or accepted; otherwise the drive
    /// refuses.</param>
    /// <param name="slot">A slot whose entries the returned view must contain in addition to the usual ones.</param>
    /// <param name="cancellationToken">After a cancellation, the drive may or may not have promised.</param>
    ValueTask<DriveResult<PrepareReply>> PrepareAsync(
        RegisterKey key, Ballot ballot, VersionId? slot, CancellationToken cancellationToken);

    /// <summary>
    /// Marks a value as committed, drops the slot's entries with lower ballots together with their shards, and records
    /// in the journal which drives missed the value. The call is idempotent, and durable on completion. If the drive
    /// does not hold the entry, it only updates the journal.
    /// </summary>
    ValueTask<DriveFault> CommitAsync(CommitRequest request, CancellationToken cancellationToken);

    /// <summary>Purges ("forgets") a committed tombstone that all drives are known to hold durably.</summary>
    /// <remarks>
    /// When the register's last entry is purged, its row is deleted and its promise raises the drive's floor. The floor
    /// is the highest ballot or promise dropped in this way. For a register without a row, the drive refuses an accept
    /// or prepare at or below the floor.
    /// </remarks>
    ValueTask<DriveFault> ForgetAsync(
        RegisterKey key, VersionId slot, Ballot ballot, CancellationToken cancellationToken);

    /// <summary>
    /// Drops a whole register, including its promise, because the layout has moved it off this drive.
    /// </summary>
    /// <remarks>
    /// The eviction is durable on success. It also drops data that no other register refers to. Unknown registers are
    /// ignored.
    /// </remarks>
    ValueTask<DriveFault> EvictAsync(RegisterKey key, CancellationToken cancellationToken);

    /// <summary>Reads what the drive holds for a register.</summary>
    ValueTask<DriveResult<RegisterView>> ReadAsync(
        RegisterKey key, VersionId? slot, bool withInline, CancellationToken cancellationToken);

    /// <summary>Lists a range of registers in key order, from one consistent snapshot.</summary>
    ValueTask<DriveResult<ListReply>> ListAsync(ListRequest request, CancellationToken cancellationToken);

    /// <summary>Starts writing the shard of a new data ID.</summary>
    /// <param name="shard">Its data ID must not be on this drive yet.</param>
    /// <param name="sizeHint">The expected length in bytes, or 0 if unknown. It lets a full drive refuse early.</param>
    /// <param name="cancellationToken">A canceled call leaves nothing behind.</param>
    ValueTask<DriveResult<IShardWriter>> CreateShardAsync(
        ShardId shard, long sizeHint, CancellationToken cancellationToken);

    /// <summary>
    /// Starts writing a replacement for a lost or damaged shard file. The old file stays readable and unchanged until
    /// the new one is sealed. Sealing puts the new file in its place durably.
    /// </summary>
    /// <param name="shard">An entry on the drive must refer to its data ID. Otherwise this call or the seal returns
    /// NotFound.</param>
    /// <param name="size">The exact length in bytes. A shard of any other length cannot be sealed.</param>
    /// <param name="cancellationToken">A canceled call leaves nothing behind.</param>
    /// <returns>Busy while another caller is replacing or removing the shard.</returns>
    ValueTask<DriveResult<IShardWriter>> ReplaceShardAsync(ShardId shard, long size, CancellationToken cancellationToken);

    /// <summary>
    /// Allows an accept to refer to a shard whose data is lost everywhere, as if only its file on this drive had been
    /// lost. The drive can then hold the entry, and it reports the damage whenever the shard is requested.
    /// </summary>
    /// <param name="data">An ID that is not on this drive.</param>
    /// <param name="size">The shard's length in bytes, kept so that the shard can be replaced later.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>NotFound if the drive does not support this, like a remote drive before wire version 22.</returns>
    ValueTask<DriveFault> AdmitLostShardAsync(DataId data, long size, CancellationToken cancellationToken) =>
        new(DriveFault.NotFound);

    /// <summary>Opens a shard, in a file or inline, for reading.</summary>
    ValueTask<DriveResult<IShardReader>> OpenShardAsync(DataId data, CancellationToken cancellationToken);

    /// <summary>
    /// Pins those of the given shards that are on the drive. They can be opened until the hold is disposed, whatever
    /// happens to the entries that refer to them. This is the only way to read a sealed shard that no entry refers to
    /// yet.
    /// </summary>
    ValueTask<DriveResult<IShardHold>> HoldShardsAsync(IReadOnlyList<DataId> data, CancellationToken cancellationToken);

    /// <summary>Replaces a lost or wrong inline shard of an entry the drive already holds. Durable on success.</summary>
    ValueTask<DriveFault> RestoreInlineAsync(
        RegisterKey key, ShardId id, ReadOnlyMemory<byte> shard, CancellationToken cancellationToken);

    /// <summary>
    /// Removes a useless shard: one that is sealed but has no entry (an aborted upload), one that blocks a shard that
    /// is about to be written, or one that is lost (the drive itself reads it and finds it damaged). The drive always
    /// keeps an intact shard that an entry refers to, so a delayed call does no harm.
    /// </summary>
    /// <returns>None if the shard is gone or intact. Busy if it is being written.</returns>
    ValueTask<DriveFault> DropShardAsync(DataId data, CancellationToken cancellationToken);

    /// <summary>
    /// Closes a bucket to accepts, or reopens it. The change is durable on success. Reads and deletes still work in a
    /// closed bucket.
    /// </summary>
    /// <returns>Superseded if the drive has already applied a later gate request.</returns>
    ValueTask<DriveFault> SetBucketGateAsync(BucketGate gate, CancellationToken cancellationToken);

    /// <summary>Lists the latest gate request that this drive has applied for each bucket, in bucket order.</summary>
    /// <param name="after">The listing starts after this bucket, or at the first bucket if null.</param>
    /// <param name="limit">
    /// How many gates to return. A page may be shorter. Only an empty page marks the end.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    ValueTask<DriveResult<IReadOnlyList<BucketGate>>> ListBucketGatesAsync(
        BucketId? after, int limit, CancellationToken cancellationToken);

    /// <summary>
    /// Lists the writes that another drive has missed according to this drive's journal, in key order after
    /// <paramref name="after"/>.
    /// </summary>
    /// <remarks>A page ends inside a register only if it has <see cref="MissedWrite.MaxPageLines"/> lines.</remarks>
    ValueTask<DriveResult<IReadOnlyList<MissedWrite>>> ListMissedAsync(
        DriveId missing, RegisterKey? after, int limit, CancellationToken cancellationToken);

    /// <summary>Removes journal lines for writes that have been repaired and verified.</summary>
    ValueTask<DriveFault> ClearMissedAsync(IReadOnlyList<MissedWrite> repaired, CancellationToken cancellationToken);

    /// <summary>
    /// Lists, in ballot order, the changes that were committed here and that the change log may lack.
    /// </summary>
    /// <param name="after">The listing starts after this ballot, or at the first note if zero.</param>
    /// <param name="limit">The maximum number of notes. Only an empty page marks the end.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>NotFound from a node whose release has no change log.</returns>
    ValueTask<DriveResult<IReadOnlyList<ChangeNote>>> ListNotesAsync(
        Ballot after, int limit, CancellationToken cancellationToken);

    /// <summary>Stores change notes that were copied from other drives. They are durable on success.</summary>
    ValueTask<DriveFault> AddNotesAsync(IReadOnlyList<ChangeNote> notes, CancellationToken cancellationToken);

    /// <summary>Drops the notes of changes that the change log already contains.</summary>
    ValueTask<DriveFault> ClearNotesAsync(IReadOnlyList<Ballot> changes, CancellationToken cancellationToken);

    /// <summary>Ends recovery, so that the drive counts toward quorums. The change is durable on success.</summary>
    ValueTask<DriveFault> EndRecoveryAsync(CancellationToken cancellationToken);

    /// <summary>Returns the drive's size and free space, and whether it accepts data.</summary>
    ValueTask<DriveResult<DriveUsage>> StatAsync(CancellationToken cancellationToken);
}
