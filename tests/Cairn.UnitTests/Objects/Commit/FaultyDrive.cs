using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.UnitTests.Objects.Commit;

/// <summary>A drive that fails on request, before or after it has done what it was asked.</summary>
/// <remarks>Shards that are open already are not interfered with, apart from Hang and EndReaders.</remarks>
internal sealed class FaultyDrive(IDrive inner) : IDrive
{
    // Continuations run inside: WaitAsync would otherwise take them to the thread pool, out of the simulated world.
    private TaskCompletionSource _released = new();
    private bool _isHanging;
    private string? _hanging;
    private int _restarts;
    private int _readers;

    public IDrive Inner { get; set; } = inner;

    public DriveId Id => Inner.Id;

    public DriveState State => IsOffline ? DriveState.Offline : Inner.State;

    public IReadOnlyList<PendingSlot> FindPending(TimeSpan age) => Inner.FindPending(age);

    public RebuildCheckpoint? Rebuild => Inner.Rebuild;

    public void SaveRebuild(RebuildCheckpoint checkpoint) => Inner.SaveRebuild(checkpoint);

    public bool IsOffline { get; set; }

    /// <summary>The usage to report instead of the real one.</summary>
    public DriveUsage? Usage { get; set; }

    /// <summary>By name of the operation (without Async): the fault to answer instead of doing anything.</summary>
    public Func<string, DriveFault>? Refuse { get; set; }

    /// <summary>The fault to answer to a listing instead of it.</summary>
    public Func<ListRequest, DriveFault>? RefuseList { get; set; }

    /// <summary>By name of the operation: do it, then say that the time ran out.</summary>
    public Func<string, bool>? LoseAnswer { get; set; }

    /// <summary>The drive gets other bytes of shards than the store sends.</summary>
    public bool AltersShards { get; set; }

    /// <summary>The way to the drive, and back.</summary>
    public Func<Task>? Travel { get; set; }

    /// <summary>Waits for the device before an operation, which it gets by name.</summary>
    public Func<string, Task>? Device { get; set; }

    public Dictionary<string, int> Calls { get; } = [];

    public List<string> Log { get; } = [];

    /// <summary>From now on calls (of one operation) do not come back until Release, or their deadline.</summary>
    public void Hang(string? operation = null)
    {
        _isHanging = true;
        _hanging = operation;
        _released = new TaskCompletionSource();
    }

    public void Release()
    {
        _isHanging = false;
        _released.TrySetResult();
    }

    /// <summary>Calls that fail instead of doing anything: which of each operation, counted from one.</summary>
    public void Miss(params (string Operation, int Number)[] missed) =>
        Refuse = operation => missed.Contains((operation, CallsOf(operation))) ? DriveFault.Io : DriveFault.None;

    /// <summary>As when its node restarts: shards must be opened again.</summary>
    public void EndReaders() => _restarts++;

    /// <summary>Shards that were open for reading at the same time.</summary>
    public int MostReaders { get; private set; }

    public int CallsOf(string operation) => Calls.GetValueOrDefault(operation);

    public ValueTask<DriveResult<AcceptReply>> AcceptAsync(AcceptRequest request, CancellationToken cancellationToken) =>
        CallAsync("Accept", () => Inner.AcceptAsync(request, cancellationToken), cancellationToken);

    public ValueTask<DriveResult<PrepareReply>> PrepareAsync(
        RegisterKey key, Ballot ballot, VersionId? slot, CancellationToken cancellationToken) =>
        CallAsync("Prepare", () => Inner.PrepareAsync(key, ballot, slot, cancellationToken), cancellationToken);

    public ValueTask<DriveFault> CommitAsync(CommitRequest request, CancellationToken cancellationToken) =>
        CallAsync("Commit", () => Inner.CommitAsync(request, cancellationToken), cancellationToken);

    public ValueTask<DriveFault> EvictAsync(RegisterKey key, CancellationToken cancellationToken) =>
        CallAsync("Evict", () => Inner.EvictAsync(key, cancellationToken), cancellationToken);

    public ValueTask<DriveResult<IReadOnlyList<BucketGate>>> ListBucketGatesAsync(
        BucketId? after, int limit, CancellationToken cancellationToken) =>
        CallAsync("ListBucketGates", () => Inner.ListBucketGatesAsync(after, limit, cancellationToken), cancellationToken);

    public ValueTask<DriveFault> ForgetAsync(
        RegisterKey key, VersionId slot, Ballot ballot, CancellationToken cancellationToken) =>
        CallAsync("Forget", () => Inner.ForgetAsync(key, slot, ballot, cancellationToken), cancellationToken);

    public ValueTask<DriveResult<RegisterView>> ReadAsync(
        RegisterKey key, VersionId? slot, bool withInline, CancellationToken cancellationToken) =>
        CallAsync("Read", () => Inner.ReadAsync(key, slot, withInline, cancellationToken), cancellationToken);

    public ValueTask<DriveResult<ListReply>> ListAsync(ListRequest request, CancellationToken cancellationToken) =>
        RefuseList?.Invoke(request) is { } fault and not DriveFault.None
            ? ValueTask.FromResult<DriveResult<ListReply>>(fault)
            : CallAsync("List", () => Inner.ListAsync(request, cancellationToken), cancellationToken);

    public async ValueTask<DriveResult<IShardWriter>> CreateShardAsync(
        ShardId shard, long sizeHint, CancellationToken cancellationToken)
    {
        DriveResult<IShardWriter> created = await CallAsync(
            "CreateShard", () => Inner.CreateShardAsync(shard, sizeHint, cancellationToken), cancellationToken);
        return created.IsOk ? new Writer(this, created.Value) : created;
    }

    public async ValueTask<DriveResult<IShardWriter>> ReplaceShardAsync(
        ShardId shard, long size, CancellationToken cancellationToken)
    {
        DriveResult<IShardWriter> created = await CallAsync(
            "ReplaceShard", () => Inner.ReplaceShardAsync(shard, size, cancellationToken), cancellationToken);
        return created.IsOk ? new Writer(this, created.Value) : created;
    }

    public ValueTask<DriveFault> AdmitLostShardAsync(DataId data, long size, CancellationToken cancellationToken) =>
        CallAsync("AdmitLostShard", () => Inner.AdmitLostShardAsync(data, size, cancellationToken), cancellationToken);

    public async ValueTask<DriveResult<IShardReader>> OpenShardAsync(DataId data, CancellationToken cancellationToken)
    {
        DriveResult<IShardReader> opened = await CallAsync(
            "OpenShard", () => Inner.OpenShardAsync(data, cancellationToken), cancellationToken);
        return opened.IsOk ? new Reader(this, opened.Value) : opened;
    }

    public ValueTask<DriveResult<IShardHold>> HoldShardsAsync(
        IReadOnlyList<DataId> data, CancellationToken cancellationToken) =>
        CallAsync("HoldShards", () => Inner.HoldShardsAsync(data, cancellationToken), cancellationToken);

    public ValueTask<DriveFault> RestoreInlineAsync(
        RegisterKey key, ShardId id, ReadOnlyMemory<byte> shard, CancellationToken cancellationToken) =>
        CallAsync("RestoreInline", () => Inner.RestoreInlineAsync(key, id, shard, cancellationToken), cancellationToken);

    public ValueTask<DriveFault> DropShardAsync(DataId data, CancellationToken cancellationToken) =>
        CallAsync("DropShard", () => Inner.DropShardAsync(data, cancellationToken), cancellationToken);

    public ValueTask<DriveFault> SetBucketGateAsync(BucketGate gate, CancellationToken cancellationToken) =>
        CallAsync("SetBucketGate", () => Inner.SetBucketGateAsync(gate, cancellationToken), cancellationToken);

    public ValueTask<DriveResult<IReadOnlyList<MissedWrite>>> ListMissedAsync(
        DriveId missing, RegisterKey? after, int limit, CancellationToken cancellationToken) =>
        CallAsync("ListMissed", () => Inner.ListMissedAsync(missing, after, limit, cancellationToken), cancellationToken);

    public ValueTask<DriveFault> ClearMissedAsync(
        IReadOnlyList<MissedWrite> repaired, CancellationToken cancellationToken) =>
        CallAsync("ClearMissed", () => Inner.ClearMissedAsync(repaired, cancellationToken), cancellationToken);

    public ValueTask<DriveResult<IReadOnlyList<ChangeNote>>> ListNotesAsync(
        Ballot after, int limit, CancellationToken cancellationToken) =>
        CallAsync("ListNotes", () => Inner.ListNotesAsync(after, limit, cancellationToken), cancellationToken);

    public ValueTask<DriveFault> AddNotesAsync(IReadOnlyList<ChangeNote> notes, CancellationToken cancellationToken) =>
        CallAsync("AddNotes", () => Inner.AddNotesAsync(notes, cancellationToken), cancellationToken);

    public ValueTask<DriveFault> ClearNotesAsync(IReadOnlyList<Ballot> changes, CancellationToken cancellationToken) =>
        CallAsync("ClearNotes", () => Inner.ClearNotesAsync(changes, cancellationToken), cancellationToken);

    public ValueTask<DriveFault> EndRecoveryAsync(CancellationToken cancellationToken) =>
        CallAsync("EndRecovery", () => Inner.EndRecoveryAsync(cancellationToken), cancellationToken);

    public ValueTask<DriveResult<DriveUsage>> StatAsync(CancellationToken cancellationToken) =>
        CallAsync("Stat", async () => Usage ?? await Inner.StatAsync(cancellationToken), cancellationToken);

    public ValueTask DisposeAsync() => Inner.DisposeAsync();

    private async ValueTask<DriveResult<T>> CallAsync<T>(
        string operation, Func<ValueTask<DriveResult<T>>> call, CancellationToken cancellationToken)
    {
        DriveFault refusal = await BeginAsync(operation, cancellationToken);
        if (refusal != DriveFault.None)
        {
            return refusal;
        }

        DriveResult<T> result = await call();
        await (Travel?.Invoke() ?? Task.CompletedTask);
        return LoseAnswer?.Invoke(operation) == true ? DriveFault.Timeout : result;
    }

    private async ValueTask<DriveFault> CallAsync(
        string operation, Func<ValueTask<DriveFault>> call, CancellationToken cancellationToken)
    {
        DriveFault refusal = await BeginAsync(operation, cancellationToken);
        if (refusal != DriveFault.None)
        {
            return refusal;
        }

        DriveFault result = await call();
        await (Travel?.Invoke() ?? Task.CompletedTask);
        return LoseAnswer?.Invoke(operation) == true ? DriveFault.Timeout : result;
    }

    private async ValueTask<DriveFault> BeginAsync(string operation, CancellationToken cancellationToken)
    {
        Calls[operation] = CallsOf(operation) + 1;
        Log.Add(operation);
        if (IsOffline)
        {
            return DriveFault.Offline;
        }

        if (_isHanging && (_hanging ?? operation) == operation)
        {
            await _released.Task.WaitAsync(cancellationToken);
        }

        await (Travel?.Invoke() ?? Task.CompletedTask);
        await (Device?.Invoke(operation).WaitAsync(cancellationToken) ?? Task.CompletedTask);
        return Refuse?.Invoke(operation) ?? DriveFault.None;
    }

    private sealed class Writer(FaultyDrive drive, IShardWriter inner) : IShardWriter
    {
        public ValueTask<DriveFault> WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
        {
            if (drive.AltersShards)
            {
                bytes = (byte[])[(byte)~bytes.Span[0], .. bytes.Span[1..]];
            }

            return drive.CallAsync("Write", () => inner.WriteAsync(bytes, cancellationToken), cancellationToken);
        }

        public ValueTask<DriveFault> SealAsync(ulong? checksum, CancellationToken cancellationToken) =>
            drive.CallAsync("Seal", () => inner.SealAsync(checksum, cancellationToken), cancellationToken);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }

    private sealed class Reader : IShardReader
    {
        private readonly FaultyDrive _drive;
        private readonly IShardReader _inner;
        private readonly int _restarts;

        public Reader(FaultyDrive drive, IShardReader inner)
        {
            _drive = drive;
            _inner = inner;
            _restarts = drive._restarts;
            drive.MostReaders = Math.Max(drive.MostReaders, ++drive._readers);
        }

        public long Length => _inner.Length;

        public ShardLabel? Label => _inner.Label;

        public bool IsProven => _inner.IsProven;

        public void LimitReadAhead(long offset) => _inner.LimitReadAhead(offset);

        public ValueTask<DriveResult<int>> ReadAsync(
            long offset, Memory<byte> destination, CancellationToken cancellationToken) => _drive.CallAsync(
                "ReadShard",
                () => _restarts == _drive._restarts
                    ? _inner.ReadAsync(offset, destination, cancellationToken)
                    : new ValueTask<DriveResult<int>>(DriveFault.Offline),
                cancellationToken);

        public ValueTask DisposeAsync()
        {
            _drive._readers--;
            return _inner.DisposeAsync();
        }
    }
}
