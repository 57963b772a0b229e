using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Memory;
using Cairn.Primitives.Scheduling;

namespace Cairn.Cluster.RemoteDrives;

/// <summary>A proxy for a drive on another node.</summary>
/// <remarks>
/// Purpose: it has the same contract as a local drive. Each operation is one call. The call is sent once and is never
/// retried here, because only the caller knows whether a retry is safe.
/// Failure: Offline means that there was no connection or that it broke before the response, so the operation may or
/// may not have taken effect. Busy means that it certainly did not. On cancellation the other node is notified, and may
/// or may not have performed the operation.
/// Ownership: disposing the proxy only ends its use on this node. The drive itself belongs to the other node.
/// </remarks>
public sealed partial class RemoteDrive : ILinkedDrive
{
    // Allows for the fixed fields of a request: the drive, the key, ballots and flags.
    private const int RequestCapacity = 512;

    private static readonly LocalDriveOptions Kept = new();

    // This is about as long as it takes to quarantine a drive, so a node that freezes is bypassed no later than a drive that hangs.
    private static readonly TimeSpan ReportLifetime = TimeSpan.FromMilliseconds(700);

    private readonly RemoteNode _node;
    private readonly CommitGathering _commits;
    private readonly uint _laneHash;
    private volatile bool _isDisposed;
    private volatile int _state = (int)DriveState.Offline;
    private volatile bool _isKeepingUp;
    private volatile RemoteDriveCaller? _latest;

    internal RemoteDrive(RemoteNode node, DriveId id)
    {
        _node = node;
        _commits = new CommitGathering(SendCommitsAsync);
        _laneHash = BitConverter.ToUInt32(id.Value.ToByteArray());
        Id = id;
        GrownWindows = new MemoryShare(ServedDrive.MaxBytes / 4, maxWaiting: 0, node.Time);
    }

    /// <summary>Raised after State has changed. The handler must return immediately.</summary>
    public event Action<IDrive>? Changed;

    public DriveId Id { get; }

    /// <summary>
    /// The state that the other node last reported, which it does with each response and on each change. It is Offline
    /// while the link is down.
    /// </summary>
    public DriveState State =>
        _isDisposed || !_node.Link.IsConnected ? DriveState.Offline : (DriveState)_state;

    public TimeSpan RoundTrip => _node.Link.RoundTrip;

    internal RemoteNode Node => _node;

    /// <summary>Limits how far the windows of all writers grow, because the drive refuses the chunks that pile up if it pauses.</summary>
    internal MemoryShare GrownWindows { get; }

    /// <summary>All small calls to a drive share a lane, so they start in order.</summary>
    private LinkSession? CallSession => _node.Link.Session(LinkLane.Calls, _laneHash);

    /// <inheritdoc/>
    /// <remarks>Epoch 0 means that the layout has never changed. Its calls carry no epoch.</remarks>
    public IDrive At(long epoch)
    {
        if (epoch == 0)
        {
            return this;
        }

        RemoteDriveCaller? latest = _latest;
        if (latest?.Epoch != epoch)
        {
            _latest = latest = new RemoteDriveCaller(this, epoch);
        }

        return latest;
    }

    public bool IsKeepingUp() => _isKeepingUp && _node.Link.WasHeardWithin(ReportLifetime);

    public ValueTask<DriveResult<AcceptReply>> AcceptAsync(AcceptRequest request, CancellationToken cancellationToken) =>
        AcceptAsync(request, 0, cancellationToken);

    internal async ValueTask<DriveResult<AcceptReply>> AcceptAsync(
        AcceptRequest request, long epoch, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        cancellationToken.ThrowIfCancellationRequested();
        if (CallSession is not { } session)
        {
            return DriveFault.Offline;
        }

        int capacity = request.Inline.Length + request.Entry.Body.Length + request.Key.Encoded.Length;
        Frame frame = Request(DriveCallKind.Accept, capacity, epoch);
        DriveRequestCodec.WriteAccept(frame, request.For(session.Version));
        if (request.HasInline)
        {
            DriveRequestCodec.WriteInlineChecksum(frame, request.Inline.Span);
        }

        using DriveReply reply = await CallAsync(session, frame, cancellationToken);
        return reply.Read(DriveReplyCodec.ReadAccept);
    }

    public ValueTask<DriveResult<PrepareReply>> PrepareAsync(
        RegisterKey key, Ballot ballot, VersionId? slot, CancellationToken cancellationToken) =>
        PrepareAsync(key, ballot, slot, 0, cancellationToken);

    internal async ValueTask<DriveResult<PrepareReply>> PrepareAsync(
        RegisterKey key, Ballot ballot, VersionId? slot, long epoch, CancellationToken cancellationToken)
    {
        Frame frame = Request(DriveCallKind.Prepare, key.Encoded.Length, epoch);
        DriveRequestCodec.WritePrepare(frame, key, ballot, slot);
        using DriveReply reply = await TryCallAsync(CallSession, frame, cancellationToken);
        return reply.ReadCopy(DriveReplyCodec.ReadPrepare);
    }

    public ValueTask<DriveFault> CommitAsync(CommitRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        return _commits.CommitAsync(request, cancellationToken);
    }

    public async ValueTask<DriveFault> ForgetAsync(
        RegisterKey key, VersionId slot, Ballot ballot, CancellationToken cancellationToken)
    {
        Frame frame = Request(DriveCallKind.Forget, key.Encoded.Length);
        DriveRequestCodec.WriteForget(frame, key, slot, ballot);
        return await TryCallForFaultAsync(CallSession, frame, cancellationToken);
    }

    public ValueTask<DriveFault> EvictAsync(RegisterKey key, CancellationToken cancellationToken) =>
        EvictAsync(key, 0, cancellationToken);

    internal async ValueTask<DriveFault> EvictAsync(RegisterKey key, long epoch, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (CallSession is not { } session)
        {
            return DriveFault.Offline;
        }

        Frame frame = Request(DriveCallKind.Evict, key.Encoded.Length, epoch);
        ByteWriter writer = new(frame);
        writer.Key(key);
        return await CallForFaultAsync(session, frame, cancellationToken);
    }

    public ValueTask<DriveResult<RegisterView>> ReadAsync(
        RegisterKey key, VersionId? slot, bool withInline, CancellationToken cancellationToken) =>
        ReadAsync(key, slot, withInline, 0, cancellationToken);

    internal async ValueTask<DriveResult<RegisterView>> ReadAsync(
        RegisterKey key, VersionId? slot, bool withInline, long epoch, CancellationToken cancellationToken)
    {
        Frame frame = Request(DriveCallKind.Read, key.Encoded.Length, epoch);
        DriveRequestCodec.WriteRead(frame, key, slot, withInline);
        using DriveReply reply = await TryCallAsync(CallSession, frame, cancellationToken);
        return reply.ReadCopy(DriveReplyCodec.ReadView);
    }

    public ValueTask<DriveResult<ListReply>> ListAsync(ListRequest request, CancellationToken cancellationToken) =>
        ListAsync(request, 0, cancellationToken);

    internal async ValueTask<DriveResult<ListReply>> ListAsync(
        ListRequest request, long epoch, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        cancellationToken.ThrowIfCancellationRequested();
        if (CallSession is not { } session)
        {
            return DriveFault.Offline;
        }

        PartitionFilter? partitions = request.Partitions;
        Frame frame = Request(
            partitions is null ? DriveCallKind.List : DriveCallKind.ListSome, request.Prefix.Length + request.From.Length, epoch);
        if (partitions is null)
        {
            DriveRequestCodec.WriteList(frame, request);
        }
        else
        {
            DriveRequestCodec.WriteListSome(frame, request, partitions);
        }

        using DriveReply reply = await CallAsync(session, frame, cancellationToken);
        return reply.ReadCopy(DriveReplyCodec.ReadList);
    }

    public async ValueTask<DriveFault> RestoreInlineAsync(
        RegisterKey key, ShardId id, ReadOnlyMemory<byte> shard, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (CallSession is not { } session)
        {
            return DriveFault.Offline;
        }

        Frame frame = Request(DriveCallKind.RestoreInline, shard.Length + key.Encoded.Length);
        DriveRequestCodec.WriteRestoreInline(frame, key, id.Data, shard.Span);
        DriveRequestCodec.WriteInlineChecksum(frame, shard.Span);
        ShardLabelFields.WriteLabel(frame, id.Label, session.Version);
        return await CallForFaultAsync(session, frame, cancellationToken);
    }

    public async ValueTask<DriveFault> SetBucketGateAsync(BucketGate gate, CancellationToken cancellationToken)
    {
        Frame frame = Request(DriveCallKind.SetBucketGate, 0);
        DriveRequestCodec.WriteGate(frame, gate);
        return await TryCallForFaultAsync(CallSession, frame, cancellationToken);
    }

    public async ValueTask<DriveResult<IReadOnlyList<BucketGate>>> ListBucketGatesAsync(
        BucketId? after, int limit, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (CallSession is not { } session)
        {
            return DriveFault.Offline;
        }

        Frame frame = Request(DriveCallKind.ListBucketGatesFrom, 0);
        DriveRequestCodec.WriteListGates(frame, after, limit);
        using DriveReply reply = await CallAsync(session, frame, cancellationToken);
        DriveResult<BucketGate[]> gates = reply.Read(DriveRequestCodec.ReadGates);
        return gates.IsOk ? gates.Value : gates.Fault;
    }

    public async ValueTask<DriveResult<IReadOnlyList<MissedWrite>>> ListMissedAsync(
        DriveId missing, RegisterKey? after, int limit, CancellationToken cancellationToken)
    {
        Frame frame = Request(DriveCallKind.ListMissed, 0);
        DriveRequestCodec.WriteListMissed(frame, missing, after, limit);
        using DriveReply reply = await TryCallAsync(CallSession, frame, cancellationToken);
        DriveResult<MissedWrite[]> lines = reply.Read(DriveRequestCodec.ReadMissed);
        return lines.IsOk ? lines.Value : lines.Fault;
    }

    public async ValueTask<DriveFault> ClearMissedAsync(
        IReadOnlyList<MissedWrite> repaired, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(repaired);
        Frame frame = Request(DriveCallKind.ClearMissed, repaired.Count * RequestCapacity / 4);
        DriveRequestCodec.WriteMissed(frame, repaired);
        return await TryCallForFaultAsync(CallSession, frame, cancellationToken);
    }

    public async ValueTask<DriveResult<IReadOnlyList<ChangeNote>>> ListNotesAsync(
        Ballot after, int limit, CancellationToken cancellationToken)
    {
        Frame frame = Request(DriveCallKind.ListNotes, 0);
        DriveRequestCodec.WriteListNotes(frame, after, limit);
        using DriveReply reply = await TryCallAsync(CallSession, frame, cancellationToken);
        DriveResult<ChangeNote[]> notes = reply.Read(DriveRequestCodec.ReadNotes);
        return notes.IsOk ? notes.Value : notes.Fault;
    }

    public async ValueTask<DriveFault> AddNotesAsync(IReadOnlyList<ChangeNote> notes, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(notes);
        LinkSession? session = CallSession;
        Frame frame = Request(DriveCallKind.AddNotes, notes.Count * RequestCapacity / 4);
        DriveRequestCodec.WriteNotes(frame, notes, session?.Version ?? 0);
        return await TryCallForFaultAsync(session, frame, cancellationToken);
    }

    public async ValueTask<DriveFault> ClearNotesAsync(IReadOnlyList<Ballot> changes, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(changes);
        Frame frame = Request(DriveCallKind.ClearNotes, changes.Count * Ballot.Size);
        DriveRequestCodec.WriteClearNotes(frame, changes);
        return await TryCallForFaultAsync(CallSession, frame, cancellationToken);
    }

    public ValueTask<DriveFault> EndRecoveryAsync(CancellationToken cancellationToken) =>
        TryCallForFaultAsync(CallSession, Request(DriveCallKind.EndRecovery, 0), cancellationToken);

    public async ValueTask<DriveResult<DriveUsage>> StatAsync(CancellationToken cancellationToken)
    {
        using DriveReply reply = await TryCallAsync(CallSession, Request(DriveCallKind.Stat, 0), cancellationToken);
        DriveResult<DriveUsage> usage = reply.Read(DriveReplyCodec.ReadUsage);

        // The message does not say whether the drive is full. This node can compute that itself, because all nodes
        // reserve the same amount of free space.
        return usage.IsOk
            ? new DriveResult<DriveUsage>(DriveFault.None, usage.Value with { IsFull = Kept.IsNearlyFull(usage.Value) })
            : usage;
    }

    public ValueTask DisposeAsync()
    {
        _isDisposed = true;
        _node.Remove(this);
        return ValueTask.CompletedTask;
    }

    internal Frame Request(DriveCallKind kind, int capacity, long epoch = 0)
    {
        byte operation = (byte)(epoch == 0 ? kind : DriveCallKind.AtEpoch);
        Frame frame = Frame.To(ServiceNumbers.Drives, operation, RequestCapacity + capacity);
        ByteWriter writer = new(frame);
        writer.Drive(Id);
        if (epoch != 0)
        {
            writer.Number64((ulong)epoch);
            writer.Byte((byte)kind);
        }

        return frame;
    }

    /// <summary>Sends a request and waits for the response. Takes ownership of the frame.</summary>
    internal async ValueTask<DriveReply> CallAsync(LinkSession session, Frame request, CancellationToken cancellationToken)
    {
        if (_isDisposed || request.PayloadLength > Frame.MaxPayload)
        {
            request.Dispose();
            return new DriveReply(_isDisposed ? DriveFault.Offline : DriveFault.Io);
        }

        if (session.Version >= ProtocolRange.WithRecovery)
        {
            request.BackgroundShare = (byte)BackgroundScope.CurrentShare;
        }

        // The state in a response may be older than a state report that arrived meanwhile, because the two used
        // different lanes or because this method resumed late. Ignore it if a report arrived during the call.
        int tellings = _node.Tellings;
        DriveReply reply = DriveReply.Of(await session.CallAsync(request, cancellationToken));
        if (reply.State is { } state && tellings == _node.Tellings && _node.Link.IsConnected)
        {
            NoteState(state);
        }

        return reply;
    }

    internal async ValueTask<DriveFault> CallForFaultAsync(
        LinkSession session, Frame request, CancellationToken cancellationToken)
    {
        using DriveReply reply = await CallAsync(session, request, cancellationToken);
        return reply.Fault;
    }

    internal void NoteTold(ToldState told)
    {
        _isKeepingUp = told.IsKeepingUp;
        NoteState(told.State);
    }

    private void NoteState(DriveState state)
    {
        bool isChanged = _state != (int)state;
        _state = (int)state;
        if (isChanged)
        {
            Changed?.Invoke(this);
        }
    }

    private ValueTask<DriveReply> TryCallAsync(LinkSession? session, Frame request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (session is not null)
        {
            return CallAsync(session, request, cancellationToken);
        }

        request.Dispose();
        return ValueTask.FromResult(new DriveReply(DriveFault.Offline));
    }

    private async ValueTask<DriveFault> TryCallForFaultAsync(
        LinkSession? session, Frame request, CancellationToken cancellationToken)
    {
        using DriveReply reply = await TryCallAsync(session, request, cancellationToken);
        return reply.Fault;
    }
}
