using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Cluster.RemoteDrives;

/// <summary>
/// Serves this node's drives to one other node: decodes each request, calls the drive and encodes the response.
/// </summary>
/// <remarks>
/// Invariants: a drive operation starts on the receive loop, so requests enter the drive's queue in the order of their
/// arrival. Open shards are closed when the session ends.
/// Concurrency: see IServiceSession. The timer that reports drive states runs concurrently with the calls.
/// </remarks>
internal sealed partial class DriveSession : IServiceSession
{
    // How often drive states are checked, so that a change is reported even if no response carries it.
    private static readonly TimeSpan StatePeriod = TimeSpan.FromMilliseconds(250);

    // Unchanged states are sent again after this many periods. A response may have reported a temporary state in
    // between, and a drive that the other node considers offline gets no requests whose responses would correct that.
    private const int PeriodsUntilToldAgain = 4;

    // The maximum size of the registers in one list response. The caller requests the rest. Larger pages bring no
    // benefit.
    private const int MaxListBytes = 1 << 20;

    // The maximum number of bucket gates in one response. Each takes 17 bytes.
    private const int MaxGates = 50_000;

    // The maximum number of change notes in one response. Each takes at most 1 KiB.
    private const int MaxNotes = 1000;

    // The memory that is charged to a request, in addition to its own size, until its response is ready.
    private const int ReplyAllowance = 4 << 10;

    private readonly ServedDrives _drives;
    private readonly IServicePeer _peer;
    private readonly ITimer? _stateWatch;
    private ToldState[] _told = [];
    private int _periodsSinceTold = PeriodsUntilToldAgain;

    public DriveSession(ServedDrives drives, IServicePeer peer, TimeProvider time)
    {
        _drives = drives;
        _peer = peer;
        if (peer.Lane == LinkLane.Calls)
        {
            _stateWatch = time.CreateTimer(_ => WatchStates(time), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _stateWatch.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        }
    }

    public async ValueTask<CallReply> CallAsync(
        byte operation, ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
    {
        DriveCallKind kind = (DriveCallKind)operation;
        ByteReader reader = MessageFormat.Reader(request);
        DriveId id = reader.Drive();
        long epoch = 0;
        if (kind == DriveCallKind.AtEpoch)
        {
            epoch = reader.Number();
            kind = InNameOfEpoch(reader.Byte());
        }

        ReadOnlyMemory<byte> body = reader.Rest();
        if (_drives.Find(id) is not { } served)
        {
            return Answer(DriveFault.Offline, DriveState.Offline);
        }

        _drives.Clients?.NoteDriveCall();
        int cost = request.Length + ReplyCostOf(kind, body);
        if (!served.TryEnter(cost))
        {
            return CallReply.Of(CallStatus.Busy);
        }

        int? generation = BackgroundScope.IsActive ? null : served.Stalls.Begin();
        try
        {
            return await ServeAsync(served.Drive.At(epoch), kind, body, cancellationToken);
        }
        catch (OutOfMemoryException) when (kind is DriveCallKind.OpenShard or DriveCallKind.ReadShard)
        {
            // Respond with Busy, because a failed call would make the other node treat a healthy shard as damaged.
            return CallReply.Of(CallStatus.Busy);
        }
        finally
        {
            served.Exit(cost);
            if (generation is not null)
            {
                served.Stalls.End(generation.Value);
            }
        }
    }

    public void Receive(byte operation, ReadOnlyMemory<byte> message)
    {
        ByteReader reader = MessageFormat.Reader(message);
        reader.Drive();
        ulong handle = reader.Number64();
        reader.End();
        switch ((DriveCallKind)operation)
        {
            case DriveCallKind.CloseShard:
                CloseReader(handle);
                break;
            case DriveCallKind.DiscardShard:
                _ = DiscardAsync(handle);
                break;
            case DriveCallKind.ReleaseShards:
                _ = ReleaseAsync(handle);
                break;
            default:
                throw new MessageFormatException("The drive message is of an unknown kind.");
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_stateWatch is { } watch)
        {
            await watch.DisposeAsync();
        }

        await CloseShardsAsync();
    }

    private static DriveCallKind InNameOfEpoch(byte kind) => (DriveCallKind)kind switch
    {
        DriveCallKind.Accept or DriveCallKind.Prepare or DriveCallKind.Read or DriveCallKind.List
            or DriveCallKind.ListSome or DriveCallKind.Evict =>
            (DriveCallKind)kind,
        _ => throw new MessageFormatException("This kind of call cannot carry an epoch."),
    };

    private static int ReplyCostOf(DriveCallKind kind, ReadOnlyMemory<byte> body) => kind switch
    {
        DriveCallKind.ReadShard => ReadLengthOf(body),
        DriveCallKind.List or DriveCallKind.ListSome or DriveCallKind.ListBucketGatesFrom or DriveCallKind.ListNotes =>
            MaxListBytes / 8,
        _ => ReplyAllowance,
    };

    private ValueTask<CallReply> ServeAsync(
        IDrive drive, DriveCallKind kind, ReadOnlyMemory<byte> body, CancellationToken token) => kind switch
        {
            DriveCallKind.Accept => AcceptAsync(drive, body, token),
            DriveCallKind.Prepare => PrepareAsync(drive, body, token),
            DriveCallKind.Commit => FaultAsync(drive, drive.CommitAsync(Read(body, DriveRequestCodec.ReadCommit), token)),
            DriveCallKind.Commits => CommitsAsync(drive, Read(body, DriveRequestCodec.ReadCommits), token),
            DriveCallKind.NotedCommits => CommitsAsync(drive, Read(body, DriveRequestCodec.ReadNotedCommits), token),
            DriveCallKind.Forget => ForgetAsync(drive, body, token),
            DriveCallKind.Evict => FaultAsync(drive, drive.EvictAsync(Read(body, RegisterFields.Key), token)),
            DriveCallKind.Read => ReadAsync(drive, body, token),
            DriveCallKind.List => ListAsync(drive, Read(body, DriveRequestCodec.ReadList), token),
            DriveCallKind.ListSome => ListAsync(drive, Read(body, DriveRequestCodec.ReadListSome), token),
            DriveCallKind.CreateShard => CreateShardAsync(drive, body, token),
            DriveCallKind.ReplaceShard => ReplaceShardAsync(drive, body, token),
            DriveCallKind.WriteShard => WriteShardAsync(drive, body, token),
            DriveCallKind.SealShard => SealShardAsync(drive, body, token),
            DriveCallKind.DiscardShard => DiscardShardAsync(drive, body),
            DriveCallKind.OpenShard => OpenShardAsync(drive, body, token),
            DriveCallKind.ReadShard => ReadShardAsync(drive, body, token),
            DriveCallKind.CloseShard => CloseShardAsync(drive, body),
            DriveCallKind.HoldShards => HoldShardsAsync(drive, body, token),
            DriveCallKind.ReleaseShards => ReleaseShardsAsync(drive, body),
            DriveCallKind.RestoreInline => RestoreInlineAsync(drive, body, token),
            DriveCallKind.DropShard => FaultAsync(drive, drive.DropShardAsync(Read(body, IdFields.DataId), token)),
            DriveCallKind.AdmitLostShard => AdmitLostShardAsync(drive, body, token),
            DriveCallKind.SetBucketGate =>
                FaultAsync(drive, drive.SetBucketGateAsync(Read(body, DriveRequestCodec.ReadGate), token)),
            DriveCallKind.ListBucketGatesFrom => ListBucketGatesFromAsync(drive, body, token),
            DriveCallKind.ListMissed => ListMissedAsync(drive, body, token),
            DriveCallKind.ClearMissed =>
                FaultAsync(drive, drive.ClearMissedAsync(Read(body, DriveRequestCodec.ReadMissed), token)),
            DriveCallKind.ListNotes => ListNotesAsync(drive, body, token),
            DriveCallKind.AddNotes => FaultAsync(drive, drive.AddNotesAsync(Read(body, DriveRequestCodec.ReadNotes), token)),
            DriveCallKind.ClearNotes =>
                FaultAsync(drive, drive.ClearNotesAsync(Read(body, DriveRequestCodec.ReadClearNotes), token)),
            DriveCallKind.EndRecovery => FaultAsync(drive, drive.EndRecoveryAsync(token)),
            DriveCallKind.Stat => StatAsync(drive, token),
            _ => ValueTask.FromResult(CallReply.Of(CallStatus.Unknown)),
        };

    private static ValueTask<CallReply> AdmitLostShardAsync(
        IDrive drive, ReadOnlyMemory<byte> body, CancellationToken token)
    {
        (DataId data, long size) = Read(body, static (ref ByteReader reader) => (reader.DataId(), reader.Number()));
        return FaultAsync(drive, drive.AdmitLostShardAsync(data, size, token));
    }

    private static async ValueTask<CallReply> AcceptAsync(IDrive drive, ReadOnlyMemory<byte> body, CancellationToken token)
    {
        AcceptRequest request = Read(body, DriveRequestCodec.ReadAccept);
        DriveResult<AcceptReply> result = await drive.AcceptAsync(request, token);
        return Answer(drive, result, DriveReplyCodec.WriteAccept);
    }

    private static async ValueTask<CallReply> CommitsAsync(IDrive drive, CommitRequest[] requests, CancellationToken token)
    {
#pragma warning disable CA2012 // All commits start before the first is awaited, so that the drive batches them.
        ValueTask<DriveFault>[] calls = Array.ConvertAll(requests, request => drive.CommitAsync(request, token));
        DriveFault[] faults = new DriveFault[calls.Length];
        for (int i = 0; i < calls.Length; i++)
        {
            faults[i] = await calls[i];
        }
#pragma warning restore CA2012

        return Answer<DriveFault[]>(drive, faults, DriveReplyCodec.WriteFaults);
    }

    private async ValueTask<CallReply> PrepareAsync(IDrive drive, ReadOnlyMemory<byte> body, CancellationToken token)
    {
        (RegisterKey key, Ballot ballot, VersionId? slot) = Read(body, DriveRequestCodec.ReadPrepare);
        DriveResult<PrepareReply> result = await drive.PrepareAsync(key, ballot, slot, token);
        return Answer(drive, result.IsOk ? result.Value.For(_peer.Version) : result, DriveReplyCodec.WritePrepare);
    }

    private static ValueTask<CallReply> ForgetAsync(IDrive drive, ReadOnlyMemory<byte> body, CancellationToken token)
    {
        (RegisterKey key, VersionId slot, Ballot ballot) = Read(body, DriveRequestCodec.ReadForget);
        return FaultAsync(drive, drive.ForgetAsync(key, slot, ballot, token));
    }

    private async ValueTask<CallReply> ReadAsync(IDrive drive, ReadOnlyMemory<byte> body, CancellationToken token)
    {
        (RegisterKey key, VersionId? slot, bool withInline) = Read(body, DriveRequestCodec.ReadRead);
        DriveResult<RegisterView> result = await drive.ReadAsync(key, slot, withInline, token);
        return Answer(drive, result.IsOk ? result.Value.For(_peer.Version) : result, DriveReplyCodec.WriteView);
    }

    private async ValueTask<CallReply> ListAsync(IDrive drive, ListRequest request, CancellationToken token)
    {
        if (request.Limit is < 1 or > 10_000)
        {
            throw new MessageFormatException($"A list request has an invalid limit of {request.Limit} entries.");
        }

        DriveResult<ListReply> result = await drive.ListAsync(request, token);
        return Answer(
            drive,
            result.IsOk ? ListPage.Cut(result.Value, request, MaxListBytes).For(_peer.Version) : result,
            DriveReplyCodec.WriteList);
    }

    private static ValueTask<CallReply> RestoreInlineAsync(
        IDrive drive, ReadOnlyMemory<byte> body, CancellationToken token)
    {
        ((RegisterKey key, DataId data, ReadOnlyMemory<byte> shard), ShardLabel? label) = Read(
            body,
            static (ref ByteReader reader) =>
                (DriveRequestCodec.ReadRestoreInline(ref reader), ShardLabelFields.ReadLabel(ref reader)));
        return FaultAsync(drive, drive.RestoreInlineAsync(key, new ShardId(data, label), shard, token));
    }

    private static async ValueTask<CallReply> ListBucketGatesFromAsync(
        IDrive drive, ReadOnlyMemory<byte> body, CancellationToken token)
    {
        (BucketId? after, int limit) = Read(body, DriveRequestCodec.ReadListGates);
        return Answer(
            drive,
            await drive.ListBucketGatesAsync(after, Math.Min(limit, MaxGates), token),
            DriveRequestCodec.WriteGates);
    }

    private static async ValueTask<CallReply> ListMissedAsync(
        IDrive drive, ReadOnlyMemory<byte> body, CancellationToken token)
    {
        (DriveId missing, RegisterKey? after, int limit) = Read(body, DriveRequestCodec.ReadListMissed);
        DriveResult<IReadOnlyList<MissedWrite>> page = await drive.ListMissedAsync(missing, after, limit, token);
        return Answer(drive, page, DriveRequestCodec.WriteMissed);
    }

    private async ValueTask<CallReply> ListNotesAsync(IDrive drive, ReadOnlyMemory<byte> body, CancellationToken token)
    {
        (Ballot after, int limit) = Read(body, DriveRequestCodec.ReadListNotes);
        return Answer(
            drive,
            await drive.ListNotesAsync(after, Math.Min(limit, MaxNotes), token),
            (frame, notes) => DriveRequestCodec.WriteNotes(frame, notes, _peer.Version));
    }

    private async ValueTask<CallReply> StatAsync(IDrive drive, CancellationToken token) => Answer(
        drive,
        await drive.StatAsync(token),
        _peer.Version < ProtocolRange.WithRecovery ? DriveReplyCodec.WriteUsage : DriveReplyCodec.WriteLocatedUsage);

    private static async ValueTask<CallReply> FaultAsync(IDrive drive, ValueTask<DriveFault> call) =>
        Answer(await call, drive.State);

    private static T Read<T>(ReadOnlyMemory<byte> body, DriveReply.BodyReader<T> read)
    {
        ByteReader reader = MessageFormat.Reader(body);
        T value = read(ref reader);
        reader.End();
        return value;
    }

    private static CallReply Answer<T>(IDrive drive, DriveResult<T> result, Action<Frame, T> write)
    {
        if (!result.IsOk)
        {
            return Answer(result.Fault, drive.State);
        }

        Frame frame = Frame.Rent(FrameKind.Response, ReplyAllowance);
        DriveReplyCodec.WriteHeader(frame, DriveFault.None, drive.State);
        write(frame, result.Value);
        if (frame.PayloadLength <= Frame.MaxPayload)
        {
            return CallReply.Of(frame);
        }

        frame.Dispose();
        return Answer(DriveFault.Io, drive.State);
    }

    private static CallReply Answer(DriveFault fault, DriveState state)
    {
        Frame frame = Frame.Rent(FrameKind.Response, DriveReplyCodec.HeaderSize);
        DriveReplyCodec.WriteHeader(frame, fault, state);
        return CallReply.Of(frame);
    }

    private void WatchStates(TimeProvider time)
    {
        TellStates(time);
        _stateWatch!.Change(time.GetAlignedDelay(StatePeriod), Timeout.InfiniteTimeSpan);
    }

    private void TellStates(TimeProvider time)
    {
        ToldState[] states = _drives.States(time);
        if (++_periodsSinceTold < PeriodsUntilToldAgain && states.AsSpan().SequenceEqual(_told))
        {
            return;
        }

        try
        {
            Frame frame = Frame.To(ServiceNumbers.Drives, (byte)DriveCallKind.States, 18 * states.Length);
            DriveReplyCodec.WriteStates(frame, states);
            if (_peer.Version >= ProtocolRange.WithIntegrity)
            {
                DriveReplyCodec.WriteKeepingUp(frame, states);
            }

            if (_peer.TryPost(frame))
            {
                _told = states;
                _periodsSinceTold = 0;
            }
        }
        catch (OutOfMemoryException)
        {
            // An exception in a timer would end the process. The next period tries again.
        }
    }
}
