using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>A place in the layout and the drive that is in it now, if any; every call to a drive passes here.</summary>
/// <remarks>
/// Purpose: one place for the deadline of drive calls, for what is learnt from their times, and for a drive that comes
/// and goes. Invariants: a call never throws for the deadline, it answers Timeout; a drive that keeps silent is skipped
/// for a while (DriveTiming.IsSilent).
/// Concurrency: any caller.
/// </remarks>
internal sealed class DriveHandle(int index, DriveId id, DriveTiming timing, PromiseRest rest)
{
    private volatile IDrive? _drive;
    private volatile bool _isRested;

    /// <summary>Number in the layout.</summary>
    public int Index => index;

    /// <summary>The id of the drive that the layout has at this place, whether or not the drive is there.</summary>
    public DriveId Id { get; private set; } = id;

    /// <summary>0 where it is in this node; else how many nodes come before its own when there is a choice (Nearness).</summary>
    public int Distance { get; set; }

    /// <summary>Its healing is this node's business.</summary>
    public bool IsOwn => Distance == 0;

    public DriveTiming Timing => timing;

    public DriveState State => _drive?.State ?? DriveState.Offline;

    /// <summary>
    /// Its accepts count: it votes, or it is recovering and nothing is under way any more that could rest on a promise
    /// of its predecessor. Its silence about a value still proves nothing until it is rebuilt.
    /// </summary>
    /// <remarks>
    /// Without this, a value that may have been chosen could not be made certain when more drives were replaced than a
    /// write quorum can do without, and the rebuild would wait for it for ever.
    /// </remarks>
    public bool IsAcceptor => State == DriveState.Online || (State == DriveState.Recovering && _isRested);

    /// <summary>
    /// An accept that the drive answered without a vote counts: it is recovering, or has lost the register's row, and
    /// nothing is under way any more that could rest on a promise which was lost.
    /// </summary>
    public bool IsRestedFor(RegisterKey key) =>
        State == DriveState.Recovering ? IsAcceptor : State == DriveState.Online && rest.IsOver(key);

    /// <summary>Everything that began before the drive took its place is over.</summary>
    public void EndRest() => _isRested = true;

    /// <summary>The drive has just been found recovering, or recovers no more: the next loss is another one.</summary>
    public void BeginRest() => _isRested = false;

    /// <summary>Puts a drive into its place, or (null) takes it out. The former one is not disposed.</summary>
    public void Attach(IDrive? drive)
    {
        _drive = drive;
        _isRested = false;
        timing.Reset();
        rest.Clear();
    }

    /// <summary>Another drive has the place by the layout from now on.</summary>
    /// <returns>The former one.</returns>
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

    public ValueTask<DriveResult<IShardWriter>> CreateShardAsync(DataId data, long sizeHint) =>
        _drive is { } drive
            ? Guard(drive.CreateShardAsync(data, sizeHint, timing.Deadline()), DriveCall.Write)
            : Absent<IShardWriter>();

    public ValueTask<DriveResult<IShardWriter>> ReplaceShardAsync(DataId data, long size) =>
        _drive is { } drive
            ? Guard(drive.ReplaceShardAsync(data, size, timing.Deadline()), DriveCall.Write)
            : Absent<IShardWriter>();

    public ValueTask<DriveFault> AdmitLostShardAsync(DataId data, long size) =>
        _drive is { } drive ? Guard(drive.AdmitLostShardAsync(data, size, timing.Deadline()), DriveCall.Write) : Absent();

    public ValueTask<DriveResult<IShardReader>> OpenShardAsync(DataId data) =>
        _drive is { } drive
            ? Guard(drive.OpenShardAsync(data, timing.Deadline()), DriveCall.List)
            : Absent<IShardReader>();

    public ValueTask<DriveResult<IShardHold>> HoldShardsAsync(IReadOnlyList<DataId> data) =>
        _drive is { } drive
            ? Guard(drive.HoldShardsAsync(data, timing.Deadline()), DriveCall.List)
            : Absent<IShardHold>();

    public ValueTask<DriveResult<int>> ReadShardAsync(IShardReader reader, long offset, Memory<byte> destination) =>
        GuardShardAsync(reader.ReadAsync(offset, destination, timing.Deadline()), DriveCall.ReadShard);

    public ValueTask<DriveFault> WriteShardAsync(IShardWriter writer, IReadOnlyList<ReadOnlyMemory<byte>> runs) =>
        Guard(writer.WriteAsync(runs, timing.Deadline()), DriveCall.Write);

    public ValueTask<DriveFault> SealShardAsync(IShardWriter writer, ulong? checksum) =>
        Guard(writer.SealAsync(checksum, timing.Deadline()), DriveCall.Seal);

    public ValueTask<DriveFault> DropShardAsync(DataId data) =>
        _drive is { } drive ? Guard(drive.DropShardAsync(data, timing.Deadline()), DriveCall.Write) : Absent();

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

    public ValueTask<DriveFault> ClearMissedAsync(IReadOnlyList<MissedWrite> repaired)
    {
        // Before the rows vote again: whatever they lose after that is another loss.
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

    // Not as a read: what a file system knows by heart says nothing about how fast the device reads.
    public ValueTask<DriveResult<DriveUsage>> StatAsync() =>
        _drive is { } drive ? Guard(drive.StatAsync(timing.Deadline()), DriveCall.List) : Absent<DriveUsage>();

    private static ValueTask<DriveResult<T>> Absent<T>() => new(DriveFault.Offline);

    private static ValueTask<DriveFault> Absent() => new(DriveFault.Offline);

    // A call that was answered at once says nothing about the device's latency and costs no clock reading.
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
        long started = timing.Begin();
        DriveResult<T> result;
        try
        {
            result = await call;
        }
        catch (OperationCanceledException)
        {
            result = DriveFault.Timeout;
        }

        timing.End(kind, started, result.Fault);
        return result;
    }

    private async ValueTask<DriveFault> AwaitAsync(ValueTask<DriveFault> call, DriveCall kind)
    {
        long started = timing.Begin();
        DriveFault fault;
        try
        {
            fault = await call;
        }
        catch (OperationCanceledException)
        {
            fault = DriveFault.Timeout;
        }

        timing.End(kind, started, fault);
        return fault;
    }
}
