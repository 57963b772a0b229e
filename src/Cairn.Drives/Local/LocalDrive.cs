using Cairn.Drives.Commit;
using Cairn.Drives.Format;
using Cairn.Drives.Index;
using Cairn.Drives.Losses;
using Cairn.Drives.Marks;
using Cairn.Drives.Os;
using Cairn.Drives.Reading;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Drives.Retention;
using Cairn.Drives.Scrub;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Drives.Local;

/// <summary>A drive of this node. It keeps registers and small shards in an index, and large shards in files.</summary>
/// <remarks>
/// Purpose: this is the drive's entry point. Changes go through the committer, reads go directly to the index, and
/// shards go to their files. Device exceptions become DriveFault values here.
/// Failure: after a crash, the index is at its last durable batch, which includes every acknowledged change. After the
/// drive is reopened, a background sweep removes shard files that have no row.
/// See: docs/formats/drive.md for the stored format, and docs/design/consistency.md for the protocol that it serves.
/// </remarks>
public sealed class LocalDrive : IDrive
{
    private readonly LocalDriveParts _parts;
    private readonly DriveStanding _standing;
    private readonly ShardFiles _files;
    private readonly ShardOpening _opening;
    private readonly SpaceGuard _space;
    private readonly HeadCache _heads;
    private readonly SlotCache _slots;
    private readonly Committer _committer;
    private readonly RetainedShards _retained;
    private readonly TaskCompletionSource _sweepEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _closing = new();
    private readonly DriveUse _use = new();
    private int _isDisposed;
    private long _recalledAt;
    private volatile bool _isPendingKnown;
    private bool _isSwept;

    private LocalDrive(LocalDriveParts parts, DriveStanding standing, NoteBundles bundles, StoredMarks marks)
    {
        _parts = parts;
        _standing = standing;
        _files = new ShardFiles(parts.Files, parts.Scheduler) { OnFault = Report };
        _space = new SpaceGuard(parts.Files, parts.Time, parts.Options);
        _heads = new HeadCache(parts.Options.CachedHeads);
        _slots = new SlotCache(parts.Index, _heads);
        _opening = new ShardOpening(_slots, _files, Report);
        _committer = new Committer(parts, _heads, standing, _files, _space, bundles) { OnFault = Report };
        Marks = new DriveMarks(standing, _committer, marks);
        Damage = new IndexDamage(standing, _committer);
        _retained = new RetainedShards(parts, standing, _files, _committer);
        Documents = new DocumentStore(parts.Files, parts.Id);
    }

    public DriveMarks Marks { get; }

    public IndexDamage Damage { get; }

    public DriveStatus Status => _standing.Status;

    /// <summary>True while the drive keeps shards that none of its entries refers to.</summary>
    public bool IsRetaining => _standing.IsRetaining;

    /// <inheritdoc cref="DriveStanding.Retentions"/>
    public int Retentions => _standing.Retentions;

    public DriveId Id => _standing.Id;

    public DriveState State => _standing.State;

    /// <summary>
    /// True if the drive refuses operations that need free space. Deletes use the reserved space. If that runs out too,
    /// the drive is Poisoned, but its data can still be read.
    /// </summary>
    public bool IsFull => _space.IsFull;

    /// <summary>The latest result of <see cref="StatAsync"/>; null before the first.</summary>
    public DriveUsage? LastUsage => _space.LastUsage;

    /// <summary>The number of batches that have been written to the index since the drive was opened.</summary>
    public long BatchCount => _committer.BatchCount;

    public IReadOnlyList<PendingSlot> FindPending(TimeSpan age) => _committer.Pending.Find(age);

    public TimeSpan? RecallAge => _isPendingKnown ? _parts.Time.GetElapsedTime(_recalledAt) : null;

    public RebuildCheckpoint? Rebuild => _standing.Rebuild;

    public void SaveRebuild(RebuildCheckpoint checkpoint) => _committer.Submit(new SaveRebuildOperation(checkpoint));

    /// <summary>True once all values that were pending when the drive was opened have been found, unless damage hides them.</summary>
    public bool IsPendingKnown => _isPendingKnown;

    /// <summary>The highest ballot that an older release may have accepted on this drive, or zero if none has written to it.</summary>
    public Ballot Upgraded { get; private init; }

    internal DocumentStore Documents { get; }

    /// <summary>Opens a formatted drive.</summary>
    /// <exception cref="DriveIoException">The index belongs to another drive or is corrupt, or the device failed.
    /// Nothing stays open.</exception>
    public static async ValueTask<LocalDrive> OpenAsync(LocalDriveParts parts)
    {
        ArgumentNullException.ThrowIfNull(parts);
        try
        {
            DriveStanding standing = await DriveStanding.LoadAsync(parts.Index, parts.Id);
            standing.Loss.Ranges = await LossRow.ReadAsync(parts.Index);
            IndexBatch batch = new();
            if (!standing.WasUnclean)
            {
                batch.Delete(IndexFamily.System, SystemRow.CleanKey);
                batch.Delete(IndexFamily.System, SystemRow.PendingKey);
            }

            if (!standing.MayHavePending && parts.Index.PendingAtOpening is not null)
            {
                batch.Put(IndexFamily.System, RecoveryKeys.Recalled, SystemRow.EncodeMark(RecoveryKeys.Recalled));
            }

            Ballot upgraded = await ReadUpgradeAsync(parts.Index, standing, batch);
            await UpdateCopiesAsync(parts, batch);
            if (!standing.Loss.IsEmpty)
            {
                // An older release may have dropped the flag that keeps it from voting in the ranges.
                byte[] identity = SystemRow.EncodeIdentity(parts.Id, !standing.IsVoting, hasLostRanges: true);
                batch.Put(IndexFamily.System, SystemRow.IdentityKey, identity);
            }

            if (parts.LostWrites)
            {
                standing.BeginRecovery(batch);
            }

            if (!batch.IsEmpty)
            {
                await parts.Index.WriteAsync(batch);
            }

            LocalDrive drive = new(parts, standing, await NoteBundles.LoadAsync(parts.Index), await MarkRow.LoadAsync(parts.Index))
            {
                Upgraded = upgraded,
            };
            drive._committer.Start();
            parts.Scheduler.Start(drive.SweepAsync);
            return drive;
        }
        catch
        {
            await parts.Index.DisposeAsync();
            throw;
        }
    }

    public ValueTask<DriveResult<AcceptReply>> AcceptAsync(AcceptRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        return SubmitAsync(new AcceptOperation(request), cancellationToken);
    }

    public ValueTask<DriveResult<PrepareReply>> PrepareAsync(
        RegisterKey key, Ballot ballot, VersionId? slot, CancellationToken cancellationToken) =>
        SubmitAsync(new PrepareOperation(key, ballot, slot), cancellationToken);

    public ValueTask<DriveFault> CommitAsync(CommitRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        return SubmitAsync(new CommitOperation(request, _parts.Options.FindOrigin), cancellationToken);
    }

    public ValueTask<DriveFault> ForgetAsync(
        RegisterKey key, VersionId slot, Ballot ballot, CancellationToken cancellationToken) =>
        SubmitAsync(new ForgetOperation(key, slot, ballot), cancellationToken);

    public ValueTask<DriveFault> EvictAsync(RegisterKey key, CancellationToken cancellationToken) =>
        SubmitAsync(new EvictOperation(key), cancellationToken);

    public ValueTask<DriveResult<RegisterView>> ReadAsync(
        RegisterKey key, VersionId? slot, bool withInline, CancellationToken cancellationToken) =>
        UseAsync(
            static read => RegisterReading.ReadAsync(read.Index, read._heads, read._standing, read.key, read.slot, read.withInline),
            (_parts.Index, _heads, _standing, key, slot, withInline),
            cancellationToken);

    public ValueTask<DriveResult<ListReply>> ListAsync(ListRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        return UseAsync(() => ListCoreAsync(request), cancellationToken);
    }

    public ValueTask<DriveResult<IShardWriter>> CreateShardAsync(
        ShardId shard, long sizeHint, CancellationToken cancellationToken) =>
        _standing.State == DriveState.Poisoned
            ? ValueTask.FromResult<DriveResult<IShardWriter>>(IsFull ? DriveFault.Full : DriveFault.Poisoned)
            : UseAsync(() => CreateShardCoreAsync(shard, sizeHint, cancellationToken), cancellationToken);

    public ValueTask<DriveResult<IShardWriter>> ReplaceShardAsync(
        ShardId shard, long size, CancellationToken cancellationToken) =>
        _standing.State == DriveState.Poisoned
            ? ValueTask.FromResult<DriveResult<IShardWriter>>(IsFull ? DriveFault.Full : DriveFault.Poisoned)
            : UseAsync(() => ReplaceShardCoreAsync(shard, size, cancellationToken), cancellationToken);

    public async ValueTask<DriveFault> AdmitLostShardAsync(DataId data, long size, CancellationToken cancellationToken) =>
        (await UseAsync(() => new ValueTask<bool>(_files.TryAdmitLost(data, size)), cancellationToken)) switch
        {
            { IsOk: true, Value: false } => DriveFault.Busy,
            DriveResult<bool> admitted => admitted.Fault,
        };

    public ValueTask<DriveResult<IShardReader>> OpenShardAsync(DataId data, CancellationToken cancellationToken) =>
        UseAsync(() => OpenShardCoreAsync(data, cancellationToken), cancellationToken);

    public ValueTask<DriveResult<IShardHold>> HoldShardsAsync(
        IReadOnlyList<DataId> data, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(data);
        return UseAsync(() => HoldShardsCoreAsync(data), cancellationToken);
    }

    public ValueTask<DriveFault> RestoreInlineAsync(
        RegisterKey key, ShardId id, ReadOnlyMemory<byte> shard, CancellationToken cancellationToken) =>
        SubmitAsync(new RestoreInlineOperation(key, id, shard.ToArray()), cancellationToken);

    public ValueTask<DriveFault> DropShardAsync(DataId data, CancellationToken cancellationToken) =>
        new(DropShardToItsEndAsync(data).WaitAsync(cancellationToken));

    public ValueTask<DriveFault> SetBucketGateAsync(BucketGate gate, CancellationToken cancellationToken) =>
        SubmitAsync(new BucketGateOperation(gate), cancellationToken);

    public ValueTask<DriveResult<IReadOnlyList<BucketGate>>> ListBucketGatesAsync(
        BucketId? after, int limit, CancellationToken cancellationToken) =>
        UseAsync(() => ScanAsync(() => BucketGateListing.Run(_parts.Index, after, limit)), cancellationToken);

    public ValueTask<DriveResult<IReadOnlyList<MissedWrite>>> ListMissedAsync(
        DriveId missing, RegisterKey? after, int limit, CancellationToken cancellationToken) =>
        ListJournalAsync(
            missing, after, limit, key => missing == Id ? JournalListing.SkipInside(_standing.Loss, key) : null, cancellationToken);

    /// <summary>Lists the registers in a lost range that are known to be damaged. ListMissedAsync omits them.</summary>
    public ValueTask<DriveResult<IReadOnlyList<MissedWrite>>> ListDamagedAsync(
        LostRange range, RegisterKey? after, int limit, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(range);
        return ListJournalAsync(Id, after, limit, key => JournalListing.SkipOutside(range, key), cancellationToken);
    }

    /// <summary>Whether the current version, or the state of a slot, may have been lost with part of the index.</summary>
    public ValueTask<DriveResult<bool>> IsUnknownAsync(RegisterKey key, VersionId? slot, bool isChange) => UseAsync(
        () => DoubtReading.IsUnknownAsync(_parts.Index, _standing.Loss.Capture(), key, slot, isChange), CancellationToken.None);

    /// <inheritdoc cref="LossReport.ListUnharmedAsync"/>
    internal ValueTask<DriveResult<IReadOnlyList<MissedWrite>>> ListUnharmedAsync(RegisterKey key, CancellationToken cancellationToken) =>
        UseAsync(() => LossReport.ListUnharmedAsync(_parts.Index, key), cancellationToken);

    public ValueTask<DriveFault> ClearMissedAsync(
        IReadOnlyList<MissedWrite> repaired, CancellationToken cancellationToken) =>
        SubmitAsync(new ClearMissedOperation(repaired), cancellationToken);

    public ValueTask<DriveResult<IReadOnlyList<ChangeNote>>> ListNotesAsync(
        Ballot after, int limit, CancellationToken cancellationToken) =>
        UseAsync(() => _committer.Notes.ListAsync(after, limit), cancellationToken);

    public ValueTask<DriveFault> AddNotesAsync(IReadOnlyList<ChangeNote> notes, CancellationToken cancellationToken) =>
        SubmitAsync(new AddNotesOperation(notes), cancellationToken);

    public ValueTask<DriveFault> ClearNotesAsync(IReadOnlyList<Ballot> changes, CancellationToken cancellationToken) =>
        SubmitAsync(new ClearNotesOperation(changes), cancellationToken);

    public ValueTask<DriveFault> EndRecoveryAsync(CancellationToken cancellationToken) =>
        SubmitAsync(new EndRecoveryOperation(), cancellationToken);

    public ValueTask<DriveResult<DriveUsage>> StatAsync(CancellationToken cancellationToken) =>
        UseAsync(() => _space.StatAsync(cancellationToken), cancellationToken);

    /// <summary>
    /// Checks whether a full drive has free space again. If it has, a Poisoned drive must still be reopened.
    /// </summary>
    public async ValueTask<bool> TryFindRoomAsync(CancellationToken cancellationToken)
    {
        DriveResult<bool> found = await UseAsync(
            () => _space.TryFindRoomAsync(forDeletes: State == DriveState.Poisoned), cancellationToken);
        return found.IsOk && found.Value;
    }

    /// <summary>
    /// Reads and verifies part of the drive, concurrently with other work. The findings say what to repair.
    /// </summary>
    /// <param name="from">The checkpoint to resume from, or the default value to start at the beginning.</param>
    /// <param name="maxBytes">The step ends with the row or shard that reaches this many bytes.</param>
    /// <param name="positionOf">Returns the drive's position in the partition of a register, or -1.</param>
    /// <param name="cancellationToken">A canceled step has no result.</param>
    public ValueTask<DriveResult<ScrubStep>> ScrubAsync(
        ScrubCheckpoint from, long maxBytes, Func<RegisterKey, int> positionOf, CancellationToken cancellationToken) =>
        UseAsync(
            async () =>
            {
                ScrubStep step = await new DriveScrubber(_parts.Index, _slots, _files, SubmitAsync) { PositionOf = positionOf }
                    .RunAsync(from, maxBytes, cancellationToken);
                if (step.IsEnd)
                {
                    await HeadCopies.ScrubAsync(_parts.Index);
                }

                return step;
            },
            cancellationToken);

    /// <summary>Scrubs without a layout, so the positions of shards are not checked.</summary>
    public ValueTask<DriveResult<ScrubStep>> ScrubAsync(
        ScrubCheckpoint from, long maxBytes, CancellationToken cancellationToken) =>
        ScrubAsync(from, maxBytes, static _ => -1, cancellationToken);

    /// <summary>Records that the bytes that a scrub has read are this shard. Later reads are checked against them.</summary>
    public ValueTask<DriveFault> ProveAsync(UnprovenShard shard, ShardLabel label)
    {
        ArgumentNullException.ThrowIfNull(shard);
        return shard.Tags is { } tags
            ? SubmitAsync(new FileProofOperation(shard.Data, FileProof.Of(label, tags), isOptional: true))
            : SubmitAsync(new InlineProofOperation(shard.Data, shard.Inline, label.Position));
    }

    /// <summary>Like a scrub, but only adds up the work, without reading any shard.</summary>
    public ValueTask<DriveResult<ScrubStep>> WeighAsync(ScrubCheckpoint from, CancellationToken cancellationToken) =>
        UseAsync(() => ScrubWeight.ReadAsync(_parts.Index, from), cancellationToken);

    /// <inheritdoc cref="IDriveFiles.IsSlow"/>
    public bool IsSlow => _parts.Files.IsSlow;

    /// <summary>Reads the next page of all entries of the drive, or the first page if there is no previous one.</summary>
    public ValueTask<DriveResult<EntryPage>> ReadEntriesAsync(EntryPage? previous, CancellationToken cancellationToken) =>
        UseAsync(() => EntryPage.ReadAsync(_parts.Index, previous), cancellationToken);

    /// <summary>Drops an outdated entry durably. Call <see cref="DriveMarks.TryBeginPruningAsync"/> first.</summary>
    public ValueTask<DriveFault> PruneAsync(RegisterKey key, RegisterEntry entry, bool keepsShards) =>
        SubmitAsync(new PruneOperation(key, entry, keepsShards));

    /// <summary>Whether the drive has the shard, but no entry that refers to it.</summary>
    public ValueTask<DriveResult<bool>> IsRetainedAsync(DataId data, CancellationToken cancellationToken) =>
        UseAsync(() => _retained.ContainsAsync(data), cancellationToken);

    /// <summary>Frees all retained shards but the needed ones, and returns whether the retention has ended.</summary>
    public ValueTask<DriveResult<bool>> FreeRetainedAsync(
        IReadOnlySet<DataId> needed, int retentions, CancellationToken stopping) =>
        SweepUntilClosedAsync(stop => _retained.FreeAsync(needed, retentions, stop), stopping);

    /// <summary>Removes the shard files that have no row, and returns their number.</summary>
    public ValueTask<DriveResult<int>> SweepOrphansAsync(CancellationToken stopping) => SweepUntilClosedAsync(
        async stop => await OrphanSweep.RunAsync(_parts.Index, _parts.Files, _files, kept: null, stop), stopping);

    /// <summary>
    /// Reads a document that a higher layer stored on this drive. Returns null if there is none with that name.
    /// </summary>
    public ValueTask<DriveResult<byte[]?>> ReadDocumentAsync(string name, CancellationToken cancellationToken) =>
        UseAsync(async () => (await Documents.ReadAsync(DriveFolders.DocumentPath(name), cancellationToken)).Content, cancellationToken);

    /// <summary>Reads both files of a document, for a caller that compares them with those of other drives.</summary>
    public ValueTask<DriveResult<DocumentCopies>> ReadDocumentCopiesAsync(string name, CancellationToken cancellationToken) =>
        UseAsync(() => Documents.ReadAsync(DriveFolders.DocumentPath(name), cancellationToken), cancellationToken);

    /// <inheritdoc cref="CheckedDocuments.RepairAsync"/>
    public ValueTask<DriveResult<bool>> RepairDocumentAsync(string name, byte[] content, CancellationToken cancellationToken) =>
        UseAsync(() => Documents.RepairAsync(DriveFolders.DocumentPath(name), content, cancellationToken), cancellationToken);

    /// <inheritdoc cref="DocumentStore.ScrubAsync"/>
    public ValueTask<DriveResult<IReadOnlyList<string>>> ScrubDocumentsAsync(CancellationToken cancellationToken) =>
        UseAsync(() => Documents.ScrubAsync(cancellationToken), cancellationToken);

    /// <summary>Whether the file system accepts changes and the index has finished its queued writes. Writes nothing.</summary>
    /// <remarks>It does not return while the device hangs.</remarks>
    public async ValueTask<bool> ProbeWritesAsync()
    {
        DriveResult<bool> files = await UseAsync(
            async () =>
            {
                await _parts.Files.ProbeWritesAsync(CancellationToken.None);
                return true;
            },
            CancellationToken.None);

        // An empty operation passes through the queue of the index. A full drive refuses it, but reports that state by itself.
        return files.IsOk && await SubmitAsync(new ClearMissedOperation([])) is DriveFault.None or DriveFault.Full;
    }

    /// <summary>
    /// Whether the folder still holds the drive's format file. The folder may have been emptied a moment ago.
    /// </summary>
    public async ValueTask<bool> HasFormatAsync(CancellationToken cancellationToken) =>
        await UseAsync(() => _parts.Files.ExistsAsync(DriveFormat.FileName, cancellationToken), cancellationToken)
            is { IsOk: true, Value: true };

    /// <summary>Puts or replaces a document, atomically. Durable on success. One writer per name at a time.</summary>
    public async ValueTask<DriveFault> WriteDocumentAsync(
        string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        DriveResult<bool> result = await UseAsync(
            async () =>
            {
                await _parts.Files.EnsureDirectoryAsync(DriveFolders.Documents, cancellationToken);
                await Documents.WriteAsync(DriveFolders.DocumentPath(name), content.ToArray(), cancellationToken);
                return true;
            },
            cancellationToken);
        return result.Fault;
    }

    /// <summary>
    /// Completes the queued operations, removes unreferenced shards, and records a clean shutdown if it was one.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        bool wasPoisoned = _standing.State == DriveState.Poisoned;
        _standing.Close();
        _closing.Cancel();
        await _committer.DisposeAsync();
        await _sweepEnded.Task;
        await _use.EndAsync();
        await _files.CloseAsync();
        if (!wasPoisoned)
        {
            await TryMarkCleanAsync();
        }

        await _parts.Index.DisposeAsync();
        _closing.Dispose();
    }

    /// <summary>Frees the shards of interrupted writes. Call it once per <see cref="AbandonedShards.Period"/>.</summary>
    internal async ValueTask FreeAbandonedShardsAsync()
    {
        foreach (ShardClaim claim in AbandonedShards.CountRound(_files.ListSealed()))
        {
            // A drop would also remove a damaged shard that has a row, although most of it is intact.
            DriveResult<bool> hasRow =
                await UseAsync(() => OrphanSweep.HasRowAsync(_parts.Index, claim.Data), CancellationToken.None);
            if (hasRow is { IsOk: true, Value: false } && State == DriveState.Online && !IsRetaining)
            {
                _ = await DropShardToItsEndAsync(claim.Data);
            }
        }
    }

    private static async ValueTask<Ballot> ReadUpgradeAsync(IDriveIndex index, DriveStanding standing, IndexBatch opening)
    {
        byte[] key = RecoveryKeys.Upgraded;
        if (await RecoveryKeys.FindAsync(index, key) is { } row && RowSeal.IsIntact(IndexFamily.System, key, row))
        {
            return SystemRow.DecodeBallot(key, row);
        }

        opening.Put(IndexFamily.System, key, SystemRow.EncodeBallot(key, standing.Highest));
        return standing.Highest;
    }

    private static async ValueTask UpdateCopiesAsync(LocalDriveParts parts, IndexBatch opening)
    {
        SpaceGuard space = new(parts.Files, parts.Time, parts.Options);
        try
        {
            await new HeadCopies(parts.Index, bytes => space.IsFullAsync(bytes)).UpdateAsync(opening);
        }
        catch (DriveIoException e) when (e.IsOfIndex)
        {
            // The drive serves what it can until it is repaired.
            parts.OnFault?.Invoke(e);
        }
    }

    // Work that takes long must not keep the drive from closing.
    private async ValueTask<DriveResult<T>> SweepUntilClosedAsync<T>(
        Func<CancellationToken, ValueTask<T>> work, CancellationToken stopping)
    {
        DriveResult<DriveResult<T>> used = await UseAsync(RunAsync, stopping);
        return used.IsOk ? used.Value : used.Fault;

        async ValueTask<DriveResult<T>> RunAsync()
        {
            using BackgroundScope scope = BackgroundScope.Follow(_parts.Options.GetBackgroundShare);
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(_closing.Token, stopping);
            try
            {
                return await work(stop.Token);
            }
            catch (OperationCanceledException) when (!stopping.IsCancellationRequested)
            {
                return DriveFault.Offline;
            }
        }
    }

    private async ValueTask<IShardWriter> CreateShardCoreAsync(
        ShardId shard, long sizeHint, CancellationToken cancellationToken)
    {
        DataId data = shard.Data;
        if (IsRetaining && await _retained.TryAdoptFileAsync(data, sizeHint))
        {
            throw new DriveIoException(DriveFault.Busy, $"Shard {data} was retained, and need not be written again.");
        }

        if (await _space.IsFullAsync(ShardLayout.FileSize(sizeHint), isFile: true))
        {
            throw new DriveIoException(DriveFault.Full, "Too few bytes or inodes are free for a shard.");
        }

        (IDriveFile file, ShardClaim claim) = await _files.CreateAsync(data, sizeHint, cancellationToken);
        claim.Label = shard.Label;
        return new LocalShardWriter(claim, file, _files, ReportShard);
    }

    private async ValueTask<IShardWriter> ReplaceShardCoreAsync(
        ShardId shard, long size, CancellationToken cancellationToken)
    {
        ShardReplacement replacement = new(_parts.Index, _files, _space, shard.Data, size, RecordAsync);
        try
        {
            (IDriveFile file, ShardClaim claim) = await replacement.BeginAsync(cancellationToken);
            claim.Label = shard.Label;
            return new LocalShardWriter(claim, file, _files, ReportShard) { Replacement = replacement };
        }
        catch
        {
            replacement.Dispose();
            throw;
        }

        ValueTask<DriveFault> RecordAsync(FileProof? proof) =>
            SubmitAsync(new FileProofOperation(shard.Data, proof, isOptional: false));
    }

    // The drop continues even if the caller stops waiting, because stopping halfway would leave an orphan.
    private async Task<DriveFault> DropShardToItsEndAsync(DataId data)
    {
        DriveResult<DriveFault> result = await UseAsync(
            () => new ShardDrop(_parts.Index, _files, SubmitAsync).RunAsync(data), CancellationToken.None);
        return result.IsOk ? result.Value : result.Fault;
    }

    private async ValueTask<IShardReader> OpenShardCoreAsync(DataId data, CancellationToken cancellationToken)
    {
        byte[] key = ShardRow.Key(data);
        byte[] row = await _parts.Index.GetAsync(IndexFamily.Shards, key)
            ?? _files.Holds.FindRow(data)
            ?? throw new DriveIoException(DriveFault.NotFound, $"Shard {data} is not on this drive.");
        return await _opening.OpenAsync(data, ShardRow.Decode(key, row), cancellationToken);
    }

    private async ValueTask<IShardHold> HoldShardsCoreAsync(IReadOnlyList<DataId> wanted)
    {
        HashSet<DataId> held = [];
        foreach (DataId data in wanted)
        {
            if (!held.Contains(data) && await TryHoldAsync(data))
            {
                held.Add(data);
            }
        }

        return new LocalShardHold(_files, held);
    }

    // A shard whose row is unreadable is treated as missing, and is not held.
    private async ValueTask<bool> TryHoldAsync(DataId data)
    {
        byte[]? row = null;
        _files.Holds.Register(data);
        try
        {
            // A shard leaves the sealed set only after it has a row, so check the sealed set first.
            ShardClaim? claim = _files.FindSealed(data);
            byte[] key = ShardRow.Key(data);
            row = await _parts.Index.GetAsync(IndexFamily.Shards, key)
                ?? _files.Holds.FindRow(data)
                ?? (claim is null ? null : new ShardRow { Referrers = [], FileLength = claim.Length }.Encode(key));
        }
        catch (DriveIoException e)
        {
            Report(e);
        }

        if (row is null)
        {
            _files.Release(data);
            return false;
        }

        await _opening.KeepAsync(data, row);
        return true;
    }

    private ValueTask<DriveResult<IReadOnlyList<MissedWrite>>> ListJournalAsync(
        DriveId missing, RegisterKey? after, int limit, Func<RegisterKey, byte[]?> skip, CancellationToken cancellationToken) =>
        UseAsync(() => ScanAsync(() => JournalListing.Run(_parts.Index, missing, after, limit, skip)), cancellationToken);

    private async ValueTask<T> ScanAsync<T>(Func<T> scan)
    {
        T? found = default;
        await _parts.Index.ScanAsync(() => found = scan());
        return found!;
    }

    // The gate is read before the listing's snapshot is opened, so the snapshot contains everything that the drive
    // accepted before the bucket was closed.
    private async ValueTask<ListReply> ListCoreAsync(ListRequest request)
    {
        bool isVoting = _standing.IsVoting;
        if (request.OnlyIfClosed)
        {
            byte[] key = SystemRow.GateKey(request.Bucket);
            isVoting &= await _parts.Index.GetAsync(IndexFamily.System, key) is { } row
                && SystemRow.DecodeGate(key, row).IsClosed;
        }

        // The floor is read after the snapshot, so that it covers every tombstone that was purged before.
        ListReply reply = await ScanAsync(new RegisterListing(_parts.Index, request, isVoting, _standing.Loss.Capture()).Run);
        Ballot floor = _standing.Forgotten;
        return floor > reply.Floor ? reply with { Floor = floor } : reply;
    }

    private ValueTask<DriveResult<T>> UseAsync<T>(Func<ValueTask<T>> call, CancellationToken cancellationToken) =>
        UseAsync(static call => call(), call, cancellationToken);

    /// <summary>Runs a read while the index is kept open, and turns its faults into values.</summary>
    private async ValueTask<DriveResult<T>> UseAsync<T, TRead>(
        Func<TRead, ValueTask<T>> call, TRead read, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_standing.State == DriveState.Offline || !_use.TryEnter())
        {
            return DriveFault.Offline;
        }

        try
        {
            return new DriveResult<T>(DriveFault.None, await call(read));
        }
        catch (DriveIoException e)
        {
            Report(e);
            return e.Fault;
        }
        finally
        {
            _use.Exit();
        }
    }

    private ValueTask<TAnswer> SubmitAsync<TAnswer>(
        AnsweredOperation<TAnswer> operation, CancellationToken cancellationToken) =>
        operation.SubmitTo(_committer, cancellationToken);

    private ValueTask<DriveFault> SubmitAsync(FaultOperation operation) => SubmitAsync(operation, CancellationToken.None);

    private async Task SweepAsync()
    {
        try
        {
            using BackgroundScope scope = BackgroundScope.Follow(_parts.Options.GetBackgroundShare);
            bool isRecalled = !_standing.MayHavePending || await TryRecallAsync();
            _recalledAt = _parts.Time.GetTimestamp();
            _isPendingKnown = isRecalled || State is DriveState.Online or DriveState.Recovering;
            if (_standing.WasUnclean)
            {
                // If the index is from a snapshot, a file without a row may belong to a current object.
                await Marks.WaitForCheckAsync(_closing.Token);
            }

            if (_standing.WasUnclean && !IsRetaining)
            {
                await OrphanSweep.RunAsync(_parts.Index, _parts.Files, _files, kept: null, _closing.Token);
            }

            _isSwept = isRecalled;
        }
        catch (DriveIoException e)
        {
            Report(e);
        }
        catch (OperationCanceledException)
        {
            // The drive is closing. It records no clean shutdown, so it sweeps again when it is next opened.
        }
        finally
        {
            _sweepEnded.SetResult();
        }
    }

    // The store is not healthy until this ends. A drive that has failed tries again when it has been reopened.
    private async ValueTask<bool> TryRecallAsync()
    {
        for (int failures = 1; State is DriveState.Online or DriveState.Recovering; failures++)
        {
            try
            {
                if (await PendingRecall.TryRunAsync(_parts.Index, SubmitAsync, _closing.Token))
                {
                    return true;
                }
            }
            catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
            {
                // Every scan would stop at the same block. The verdict shows the damage, and the repair reopens the drive.
                Report(e);
                return false;
            }
            catch (DriveIoException e)
            {
                Report(e);
            }

            await Task.Delay(PendingRecall.Retries.After(failures), _parts.Time, _closing.Token);
        }

        return false;
    }

    private async ValueTask TryMarkCleanAsync()
    {
        try
        {
            IndexBatch batch = new();
            _committer.Notes.Bundles.Unbundle(batch);
            if (_isSwept && !IsRetaining && await _files.TryTidyAsync())
            {
                batch.Put(IndexFamily.System, SystemRow.CleanKey, SystemRow.EncodeMark(SystemRow.CleanKey));
                if (!_committer.Pending.IsEmpty)
                {
                    batch.Put(IndexFamily.System, SystemRow.PendingKey, SystemRow.EncodeMark(SystemRow.PendingKey));
                }
            }

            if (!batch.IsEmpty)
            {
                await _parts.Index.WriteAsync(batch);
            }
        }
        catch (DriveIoException e)
        {
            Report(e);
        }
    }

    private void ReportShard(DriveIoException fault, bool isSync)
    {
        Report(fault);

        // If the directory could not even be opened, no sync has failed.
        if (isSync && !fault.IsOutOfResources)
        {
            _standing.Poison();
        }
    }

    private void Report(DriveIoException fault)
    {
        if (fault.Fault == DriveFault.Full)
        {
            _space.NoteFull();
        }

        _parts.OnFault?.Invoke(fault);
    }
}
