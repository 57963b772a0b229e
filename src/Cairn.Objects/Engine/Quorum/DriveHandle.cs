using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>
/// A place in the layout and the drive that currently occupies it, if any. Every call to a drive goes through this
/// class.
/// </summary>
/// <remarks>
/// Purpose: this class applies the deadline to drive calls, records their latencies, and lets drives be attached and
/// detached.
/// Invariants: a call that misses its deadline returns Timeout and never throws. A drive that does not respond is
/// skipped for a while (DriveTiming.IsSilent).
/// Concurrency: any caller.
/// </remarks>
internal sealed class DriveHandle(int index, DriveId id, DriveTiming timing, PromiseRest rest)
{
    private volatile IDrive? _drive;
    private volatile bool _isRested;

    /// <summary>The drive's number in the layout.</summary>
    public int Index => index;

    /// <summary>
    /// The ID of the drive that the layout assigns to this place, whether or not the drive is attached.
    /// </summary>
    public DriveId Id { get; private set; } = id;

    /// <summary>
    /// 0 for a drive of this node. Otherwise, the rank of the drive's node in this node's order of preference
    /// (Nearness).
    /// </summary>
    public int Distance { get; set; }

    /// <summary>The drive belongs to this node, which is therefore responsible for healing it.</summary>
    public bool IsOwn => Distance == 0;

    /// <summary>Whether the drive may hold shards without entries. Only the drive's own node knows this.</summary>
    public Func<bool> IsRetaining { get; set; } = static () => false;

    public DriveTiming Timing => timing;

    /// <summary>The time that an empty call takes. It is zero for a drive of this node.</summary>
    public TimeSpan RoundTrip => (_drive as ILinkedDrive)?.RoundTrip ?? TimeSpan.Zero;

    public DriveState State => _drive?.State ?? DriveState.Offline;

    /// <summary>
    /// Whether the drive's accepts count toward a write quorum. They do if the drive votes. They also do if it is
    /// recovering and its rest is over, which means that every operation that could rely on a promise of its
    /// predecessor has ended. Until the drive is rebuilt, the absence of a value on it still proves nothing.
    /// </summary>
    /// <remarks>
    /// Without this rule, a value that may have been chosen could not be settled if more drives were replaced than a
    /// write quorum can spare. The rebuild would then wait for that value forever.
    /// </remarks>
    public bool IsAcceptor => State == DriveState.Online || (State == DriveState.Recovering && _isRested);

    /// <summary>
    /// Whether an accept counts although the drive responded that it does not vote. Such a drive is recovering or has
    /// lost the register's row. The accept counts once every operation that could rely on a lost promise has ended.
    /// </summary>
    public bool IsRestedFor(RegisterKey key) =>
        State == DriveState.Recovering ? IsAcceptor : State == DriveState.Online && rest.IsOver(key);

    /// <summary>
    /// Ends the rest. Call this when every operation that began before the drive took its place has ended.
    /// </summary>
    public void EndRest() => _isRested = true;

    /// <summary>
    /// Resets the rest when the drive is found to be recovering or has finished recovering. Each loss of promises needs
    /// its own rest.
    /// </summary>
    public void BeginRest() => _isRested = false;

    /// <summary>
    /// Attaches a drive to this place, or detaches it if the argument is null. The former drive is not disposed.
    /// </summary>
    public void Attach(IDrive? drive)
    {
        _drive = drive;
        _isRested = false;
        timing.Reset();
        rest.Clear();
    }

    /// <summary>Attaches a different drive, to which the layout now assigns this place.</summary>
    /// <returns>The former drive.</returns>
    public IDrive? Replace(IDrive next)
    {
        IDrive? former = _drive;
        Id = next.Id;
        Attach(next);
        return former;
    }

    /// <summary>The drive itself, for its owner to dispose.</summary>
    public IDrive? Drive => _drive;

    public ValueTask<DriveResult<AcceptReply>> AcceptAsync(AcceptRequest request, long epoch) =>
        _drive is { } drive
            ? Guard(drive.At(epoch).AcceptAsync(request, timing.Deadline()), DriveCall.Write)
            : Absent<AcceptReply>();

    public ValueTask<DriveResult<PrepareReply>> PrepareAsync(
        RegisterKey key, Ballot ballot, VersionId? slot, long epoch) =>
        _drive is { } drive
            ? Guard(drive.At(epoch).PrepareAsync(key, ballot, slot, timing.Deadline()), DriveCall.Write)
            : Absent<PrepareReply>();

    public ValueTask<DriveFault> CommitAsync(CommitRequest request) =>
        _drive is { } drive ? Guard(drive.CommitAsync(request, timing.Deadline()), DriveCall.Write) : Absent();

    public ValueTask<DriveFault> ForgetAsync(RegisterKey key, VersionId slot, Ballot ballot) =>
        _drive is { } drive ? Guard(drive.ForgetAsync(key, slot, ballot, timing.Deadline()), DriveCall.Write) : Absent();

    public ValueTask<DriveFault> EvictAsync(RegisterKey key, long epoch) =>
        _drive is { } drive ? Guard(drive.At(epoch).EvictAsync(key, timing.Deadline()), DriveCall.Write) : Absent();

    public ValueTask<DriveResult<RegisterView>> ReadAsync(
        RegisterKey key, VersionId? slot, bool withInline, long epoch) =>
        _drive is { } drive
            ? Guard(drive.At(epoch).ReadAsync(key, slot, withInline, timing.Deadline()), DriveCall.Read)
            : Absent<RegisterView>();

    public ValueTask<DriveResult<ListReply>> ListAsync(ListRequest request, long epoch) =>
        _drive is { } drive
            ? Guard(drive.At(epoch).ListAsync(request, timing.Deadline()), DriveCall.List)
            : Absent<ListReply>();

    /// <inheritdoc cref="Replica.CreateShardAsync(ShardId, long, out IShardWriter?)"/>
    public ValueTask<DriveResult<IShardWriter>> CreateShardAsync(ShardId shard, long sizeHint, out IShardWriter? early)
    {
        early = null;
        return _drive switch
        {
            ILinkedDrive drive => Guard(drive.CreateShardAsync(shard, sizeHint, out early, timing.Deadline()), DriveCall.WriteShard),
            { } drive => Guard(drive.CreateShardAsync(shard, sizeHint, timing.Deadline()), DriveCall.WriteShard),
            null => Absent<IShardWriter>(),
        };
    }

    public ValueTask<DriveResult<IShardWriter>> ReplaceShardAsync(ShardId shard, long size) =>
        _drive is { } drive
            ? Guard(drive.ReplaceShardAsync(shard, size, timing.Deadline()), DriveCall.WriteShard)
            : Absent<IShardWriter>();

    public ValueTask<DriveFault> RestoreInlineAsync(RegisterKey key, ShardId id, ReadOnlyMemory<byte> shard) =>
        _drive is { } drive ? Guard(drive.RestoreInlineAsync(key, id, shard, timing.Deadline()), DriveCall.Write) : Absent();

    public ValueTask<DriveFault> AdmitLostShardAsync(DataId data, long size) =>
        _drive is { } drive ? Guard(drive.AdmitLostShardAsync(data, size, timing.Deadline()), DriveCall.Write) : Absent();

    public ValueTask<DriveResult<IShardReader>> OpenShardAsync(DataId data) => OpenShardAsync(data, out _);

    /// <inheritdoc cref="Replica.OpenShardAsync(DataId, out IShardReader?)"/>
    public ValueTask<DriveResult<IShardReader>> OpenShardAsync(DataId data, out IShardReader? early)
    {
        early = null;
        return _drive switch
        {
            ILinkedDrive drive => Guard(drive.OpenShardAsync(data, out early, timing.Deadline()), DriveCall.ReadShard),
            { } drive => Guard(drive.OpenShardAsync(data, timing.Deadline()), DriveCall.ReadShard),
            null => Absent<IShardReader>(),
        };
    }

    public ValueTask<DriveResult<IShardHold>> HoldShardsAsync(IReadOnlyList<DataId> data) =>
        _drive is { } drive
            ? Guard(drive.HoldShardsAsync(data, timing.Deadline()), DriveCall.List)
            : Absent<IShardHold>();

    public ValueTask<DriveResult<ShardBytes>> FetchShardAsync(IShardReader reader, long offset, int length) =>
        GuardShardAsync(reader.FetchAsync(offset, length, timing.Deadline()), DriveCall.ReadShard);

    public ValueTask<DriveFault> WriteShardAsync(IShardWriter writer, IReadOnlyList<ReadOnlyMemory<byte>> runs)
    {
        if (writer.IsCreated)
        {
            timing.Ejection.NoteShardData();
        }

        return Guard(writer.WriteAsync(runs, timing.Deadline()), DriveCall.WriteShard);
    }

    public ValueTask<DriveFault> SealShardAsync(IShardWriter writer, ulong? checksum) =>
        Guard(writer.SealAsync(checksum, timing.Deadline()), DriveCall.WriteShard);

    public ValueTask<DriveFault> DropShardAsync(DataId data) =>
        _drive is { } drive ? Guard(drive.DropShardAsync(data, timing.Deadline()), DriveCall.WriteShard) : Absent();

    public ValueTask<DriveFault> SetBucketGateAsync(BucketGate gate) =>
        _drive is { } drive
            ? Guard(drive.SetBucketGateAsync(gate, timing.Deadline()), DriveCall.Write)
            : Absent();

    public ValueTask<DriveResult<IReadOnlyList<BucketGate>>> ListBucketGatesAsync(BucketId? after, int limit) =>
        _drive is { } drive
            ? Guard(drive.ListBucketGatesAsync(after, limit, timing.Deadline()), DriveCall.List)
            : Absent<IReadOnlyList<BucketGate>>();

    public ValueTask<DriveResult<IReadOnlyList<MissedWrite>>> ListMissedAsync(
        DriveId missing, RegisterKey? after, int limit) =>
        _drive is { } drive
            ? Guard(drive.ListMissedAsync(missing, after, limit, timing.Deadline()), DriveCall.List)
            : Absent<IReadOnlyList<MissedWrite>>();

    /// <summary>Returns whether the drive completes a write that changes nothing.</summary>
    public async Task<bool> ProbeWritesAsync()
    {
        RegisterKey unused = RegisterKey.Of(RegisterSpace.Documents, default, "probe"u8);
        return await ClearMissedAsync([new(LateWrites.Mark, unused, VersionId.Null, Ballot.Zero)]) == DriveFault.None;
    }

    public ValueTask<DriveFault> ClearMissedAsync(IReadOnlyList<MissedWrite> repaired)
    {
        // End the rests before the rows vote again, so that any later loss starts a new rest.
        foreach (MissedWrite line in repaired)
        {
            if (line.Drive == Id)
            {
                rest.End(line.Key);
            }
        }

        return _drive is { } drive ? Guard(drive.ClearMissedAsync(repaired, timing.Deadline()), DriveCall.Write) : Absent();
    }

    public ValueTask<DriveResult<IReadOnlyList<ChangeNote>>> ListNotesAsync(Ballot after, int limit) =>
        _drive is { } drive
            ? Guard(drive.ListNotesAsync(after, limit, timing.Deadline()), DriveCall.List)
            : Absent<IReadOnlyList<ChangeNote>>();

    public ValueTask<DriveFault> AddNotesAsync(IReadOnlyList<ChangeNote> notes) =>
        _drive is { } drive ? Guard(drive.AddNotesAsync(notes, timing.Deadline()), DriveCall.Write) : Absent();

    public ValueTask<DriveFault> ClearNotesAsync(IReadOnlyList<Ballot> changes) =>
        _drive is { } drive ? Guard(drive.ClearNotesAsync(changes, timing.Deadline()), DriveCall.Write) : Absent();

    public ValueTask<DriveFault> EndRecoveryAsync() =>
        _drive is { } drive ? Guard(drive.EndRecoveryAsync(timing.Deadline()), DriveCall.Write) : Absent();

    // This is not timed as a read: the file system responds from memory, which says nothing about the device's speed.
    public ValueTask<DriveResult<DriveUsage>> StatAsync() =>
        _drive is { } drive ? Guard(drive.StatAsync(timing.Deadline()), DriveCall.List) : Absent<DriveUsage>();

    private static ValueTask<DriveResult<T>> Absent<T>() => new(DriveFault.Offline);

    private static ValueTask<DriveFault> Absent() => new(DriveFault.Offline);

    // A call that completed at once says nothing about the device's latency, so the clock is not read for it.
    private ValueTask<DriveResult<T>> Guard<T>(ValueTask<DriveResult<T>> call, DriveCall kind) =>
        call.IsCompletedSuccessfully ? call : AwaitAsync(call, kind);

    private ValueTask<DriveFault> Guard(ValueTask<DriveFault> call, DriveCall kind) =>
        call.IsCompletedSuccessfully ? call : AwaitAsync(call, kind);

    // A cached shard is read without a wait, but its damage still counts as an error of the drive.
    private ValueTask<DriveResult<T>> GuardShardAsync<T>(ValueTask<DriveResult<T>> call, DriveCall kind)
    {
        if (!call.IsCompletedSuccessfully)
        {
            return AwaitAsync(call, kind);
        }

        DriveResult<T> result = call.Result;
        timing.CountIfError(result.Fault);
        return ValueTask.FromResult(result);
    }

    private async ValueTask<DriveResult<T>> AwaitAsync<T>(ValueTask<DriveResult<T>> call, DriveCall kind)
    {
        kind = kind.InScope();
        CallQueue.Ticket ticket = timing.Begin(kind);
        DriveResult<T> result = DriveFault.Io;
        try
        {
            result = await call;
        }
        catch (OperationCanceledException)
        {
            result = DriveFault.Timeout;
        }
        finally
        {
            timing.End(kind, ticket, result.Fault);
        }

        return result;
    }

    private async ValueTask<DriveFault> AwaitAsync(ValueTask<DriveFault> call, DriveCall kind)
    {
        kind = kind.InScope();
        CallQueue.Ticket ticket = timing.Begin(kind);
        DriveFault fault = DriveFault.Io;
        try
        {
            fault = await call;
        }
        catch (OperationCanceledException)
        {
            fault = DriveFault.Timeout;
        }
        finally
        {
            timing.End(kind, ticket, fault);
        }

        return fault;
    }
}
