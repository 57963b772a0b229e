using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Records;

/// <summary>
/// The drive-wide state: its <see cref="DriveStatus"/>, its floor, the highest ballot that it has purged, and the bucket gates.
/// </summary>
/// <remarks>
/// Invariants: Floor and Forgotten never decrease. A poisoned or closed drive stays unusable until it is reopened.
/// Concurrency: any thread may read the state, Floor and Forgotten. Only the committer changes the ballots and the
/// gates. It does so before the change is durable, which is safe because a failed batch poisons the drive. Any thread
/// may change the status, so that a drive whose device hangs can still be taken out of service.
/// </remarks>
internal sealed class DriveStanding
{
    private readonly Dictionary<BucketId, BucketGate> _gates = [];
    private readonly Lock _statusGate = new();
    private volatile DriveStatus _status;
    private volatile Bound _floor = new(Ballot.Zero);
    private volatile Bound _forgotten = new(Ballot.Zero);
    private volatile RebuildCheckpoint? _rebuild;
    private bool _isFloorChanged;
    private bool _isForgottenChanged;
    private bool _isHighestChanged;
    private volatile bool _isPoisoned;
    private volatile bool _isClosed;

    private DriveStanding(DriveStatus status) => _status = status;

    public required DriveId Id { get; init; }

    /// <summary>The ranges that the drive has lost with part of its index.</summary>
    public LossState Loss { get; } = new();

    /// <summary>
    /// The highest promise that was dropped with its row. It applies to every register that has no row.
    /// </summary>
    public Ballot Floor
    {
        get => _floor.Ballot;
        private set => _floor = new Bound(value);
    }

    /// <summary>
    /// The highest ballot of any tombstone that this drive may have purged. A tombstone that only cleaned up a leftover
    /// counts with its AloneSince instead.
    /// </summary>
    /// <remarks>
    /// Read it after reading a row. It then covers every tombstone that was purged before the row was read.
    /// </remarks>
    public Ballot Forgotten
    {
        get => _forgotten.Ballot;
        private set => _forgotten = new Bound(value);
    }

    /// <summary>An upper bound of every ballot that was promised or accepted in any register.</summary>
    public Ballot Highest { get; private set; }

    public DriveStatus Status => _status;

    public bool IsVoting => _status.IsVoting;

    public bool IsRetaining => _status.IsRetaining;

    /// <summary>Null while the drive votes.</summary>
    public RebuildCheckpoint? Rebuild
    {
        get => _rebuild;
        set => _rebuild = value;
    }

    /// <summary>How often the drive has begun to retain further shards since it was opened.</summary>
    public int Retentions { get; set; }

    /// <summary>
    /// True if the drive was not closed cleanly, so that sealed shards without a referrer may remain.
    /// </summary>
    public bool WasUnclean { get; private init; }

    /// <summary>True if the index may contain pending values from before the drive was opened.</summary>
    public bool MayHavePending { get; private init; }

    public DriveState State =>
        _isClosed ? DriveState.Offline
        : _isPoisoned ? DriveState.Poisoned
        : IsVoting ? DriveState.Online
        : DriveState.Recovering;

    /// <exception cref="DriveIoException">The index is not this drive's, is corrupt, or cannot be read.</exception>
    public static async ValueTask<DriveStanding> LoadAsync(IDriveIndex index, DriveId id)
    {
        byte[] identity = await index.GetAsync(IndexFamily.System, SystemRow.IdentityKey)
            ?? throw new DriveIoException(DriveFault.Corrupt, $"The index of drive {id} is empty: its files were removed.")
            {
                IsOfIndex = true,
            };
        (DriveId owner, bool isRecovering) = SystemRow.DecodeIdentity(identity);
        if (owner != id)
        {
            throw new DriveIoException(
                DriveFault.Corrupt, $"The index belongs to drive {owner}, not to {id}: the two were mixed up. Move it back to its drive.");
        }

        byte[]? floor = await index.GetAsync(IndexFamily.System, SystemRow.FloorKey);
        byte[]? forgotten = await index.GetAsync(IndexFamily.System, SystemRow.ForgottenKey);
        byte[]? highest = await index.GetAsync(IndexFamily.System, SystemRow.HighestKey);
        bool wasClean = await index.GetAsync(IndexFamily.System, SystemRow.CleanKey) is not null;
        DriveStanding standing = new(await StatusRows.ReadAsync(key => index.GetAsync(IndexFamily.System, key), isRecovering))
        {
            Id = id,
            Floor = DecodeBallot(SystemRow.FloorKey, floor),

            // Earlier releases did not store this row. They may have purged any tombstone up to the floor.
            Forgotten = forgotten is null
                ? DecodeBallot(SystemRow.FloorKey, floor)
                : SystemRow.DecodeBallot(SystemRow.ForgottenKey, forgotten),
            Highest = DecodeBallot(SystemRow.HighestKey, highest),
            WasUnclean = !wasClean,
            MayHavePending = !wasClean || await index.GetAsync(IndexFamily.System, SystemRow.PendingKey) is not null,
        };
        if (!standing.IsVoting)
        {
            byte[]? row = index.AreRecoveryRowsValid ? await RecoveryKeys.FindAsync(index, RecoveryKeys.Rebuild) : null;
            standing.Rebuild = RebuildRow.TryDecode(row) ?? RebuildCheckpoint.InheritAll();
        }

        await index.ScanAsync(() => standing.LoadGates(index));
        return standing;
    }

    public bool IsBucketClosed(BucketId bucket) => _gates.TryGetValue(bucket, out BucketGate gate) && gate.IsClosed;

    /// <summary>The latest gate request for a bucket, or an open gate with attempt 0 if there was none.</summary>
    public BucketGate GateOf(BucketId bucket) =>
        _gates.TryGetValue(bucket, out BucketGate gate) ? gate : new BucketGate(bucket, 0, IsClosed: false);

    public void RaiseFloor(Ballot ballot)
    {
        if (ballot > Floor)
        {
            Floor = ballot;
            _isFloorChanged = true;
        }
    }

    public void RaiseForgotten(Ballot ballot)
    {
        if (ballot > Forgotten)
        {
            Forgotten = ballot;
            _isForgottenChanged = true;
        }
    }

    public void RaiseHighest(Ballot ballot)
    {
        if (ballot > Highest)
        {
            Highest = ballot;
            _isHighestChanged = true;
        }
    }

    /// <summary>Adds the ballots that were raised during this batch to the batch.</summary>
    public void WriteBounds(IndexBatch batch)
    {
        Write(batch, SystemRow.FloorKey, Floor, ref _isFloorChanged);
        Write(batch, SystemRow.ForgottenKey, Forgotten, ref _isForgottenChanged);
        Write(batch, SystemRow.HighestKey, Highest, ref _isHighestChanged);
    }

    /// <summary>Changes the status in memory, and returns false if the event does not apply to it.</summary>
    public bool TryApply(DriveEvent change, DriveId witness = default)
    {
        lock (_statusGate)
        {
            DriveStatus? next = _status.After(change, witness);
            _status = next ?? _status;
            return next is not null;
        }
    }

    /// <summary>Returns the rows of System to write after an event, and null for those to delete. Only the committer calls this.</summary>
    /// <remarks>An event that concerns the drive's entries also ends the progress of its rebuild.</remarks>
    public List<(byte[] Key, byte[]? Row)> TakeRows(DriveEvent applied)
    {
        DriveStatus status = _status;
        List<(byte[] Key, byte[]? Row)> rows = [.. StatusRows.Encode(Id, status, hasLostRanges: !Loss.IsEmpty)];
        if (applied is not (DriveEvent.Merged or DriveEvent.ShardsReleased))
        {
            _rebuild = status.IsVoting ? null : RebuildCheckpoint.InheritAll();
            rows.Add((RecoveryKeys.Rebuild, null));
        }

        return rows;
    }

    /// <summary>Records that the log has lost writes. Call this before the drive's first response, so that it never votes.</summary>
    public void BeginRecovery(IndexBatch batch)
    {
        TryApply(DriveEvent.LostWrites);
        foreach ((byte[] key, byte[]? row) in TakeRows(DriveEvent.LostWrites))
        {
            if (row is null)
            {
                batch.Delete(IndexFamily.System, key);
            }
            else
            {
                batch.Put(IndexFamily.System, key, row);
            }
        }
    }

    public void Poison() => _isPoisoned = true;

    public void Close() => _isClosed = true;

    /// <summary>Applies a gate request. The caller stores it in the same batch.</summary>
    public void SetGate(BucketGate gate) => _gates[gate.Bucket] = gate;

    private static void Write(IndexBatch batch, byte[] key, Ballot ballot, ref bool isChanged)
    {
        if (isChanged)
        {
            isChanged = false;
            batch.Put(IndexFamily.System, key, SystemRow.EncodeBallot(key, ballot));
        }
    }

    private static Ballot DecodeBallot(byte[] key, byte[]? row) =>
        row is null ? Ballot.Zero : SystemRow.DecodeBallot(key, row);

    private void LoadGates(IDriveIndex index)
    {
        using IIndexCursor cursor = index.OpenCursor(IndexFamily.System, SystemRow.GateLower, SystemRow.GateUpper);
        while (cursor.MoveNext())
        {
            BucketGate gate = SystemRow.DecodeGate(cursor.Key, cursor.Value.ToArray());
            _gates[gate.Bucket] = gate;
        }
    }

    // Boxes a ballot, because any thread can read a reference atomically, but not a ballot.
    private sealed record Bound(Ballot Ballot);
}
