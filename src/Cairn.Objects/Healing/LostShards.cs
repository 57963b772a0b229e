using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>Lets drives accept a value whose shards cannot be restored, so that it holds up no other work.</summary>
/// <remarks>
/// Steps: (1) List the slot, and keep its last readable value. (2) Have the drives record their shards as damaged.
/// Invariants: nothing is removed. A drive that holds the entry votes truthfully, because a vote reports no data.
/// See: docs/design/lost-versions.md.
/// </remarks>
internal sealed class LostShards(StoreEngine engine)
{
    /// <inheritdoc cref="DriveAbsences.Timeout"/>
    public static readonly TimeSpan AbsenceTimeout = DriveAbsences.Timeout;

    private const int MaxAttempts = 4;

    private readonly LossProbe _probe = new(engine);
    private readonly Fallbacks _fallbacks = new(engine);

    /// <summary>Takes step (1) for a chosen value. Returns false if it is readable or worth waiting for.</summary>
    public async ValueTask<bool> TryRecordAsync(
        Partition partition, Proposal chosen, CancellationToken cancellationToken)
    {
        LossKind? loss = await _probe.FindLossAsync(chosen.Key, chosen.ToValue(), cancellationToken);
        if (loss is null)
        {
            return false;
        }

        engine.Losses.Suspect(chosen.Key, chosen.Slot);
        bool isUndecided =
            await engine.Losses.HasAsync(LossJournal.Undecided, chosen.Key, chosen.Slot, cancellationToken);
        return (loss != LossKind.Unreachable || isUndecided || IsOverdue(partition))
            && await engine.Losses.TryAddAsync(chosen.Key, chosen.Slot, isUndecided)
            && await _fallbacks.TryKeepAsync(chosen.Key, chosen.ToValue(), cancellationToken);
    }

    /// <summary>Whether a drive that has its shard of a value may commit it, which drops the value before it.</summary>
    /// <remarks>A retained shard was not computed from the others, so it does not show that they exist.</remarks>
    public async ValueTask<bool> MayCommitAsync(
        Partition partition, Proposal chosen, DriveReplica drive, CancellationToken cancellationToken)
    {
        if (chosen.Data.Count == 0 || (drive.Drive.IsOwn && !drive.Drive.IsRetaining()))
        {
            return true;
        }

        DriveResult<RegisterView> view = await drive.ReadAsync(chosen.Key, chosen.Slot, withInline: false);
        if (!view.IsOk || !view.Value.Entries.Any(IsPredecessor)
            || await _probe.FindLossAsync(chosen.Key, chosen.ToValue(), cancellationToken) is null)
        {
            return view.IsOk;
        }

        // The shards may be gone because a client has replaced the value.
        ReplicaViews views = await SlotSurvey.ReadAsync(engine, partition, chosen.Key, chosen.Slot);
        return !views.GroupsOf(chosen.Slot).Exists(value => value.Committed?.Ballot > chosen.Ballot)
            && await TryRecordAsync(partition, chosen, cancellationToken);

        bool IsPredecessor(RegisterEntry entry) => entry.Slot == chosen.Slot
            && entry.Ballot < chosen.Ballot
            && entry.Data.Except(chosen.Data).Any();
    }

    /// <summary>Takes step (2) on these positions.</summary>
    public async ValueTask AdmitAsync(
        Partition partition, Proposal value, PositionSet positions, CancellationToken cancellationToken)
    {
        IReadOnlyList<DataPiece> pieces = engine.PiecesOf(value.Key, value.Body, value.Data);
        for (int index = 0; index < value.Data.Count; index++)
        {
            long length = index < pieces.Count
                ? new StripeGeometry(pieces[index].Size, pieces[index].Code.DataShards).ShardLength
                : await FindLengthAsync(partition, value.Data[index]);
            foreach (int position in positions)
            {
                await AdmitAsync(partition.Drives[position], value.Data[index], length, cancellationToken);
            }
        }
    }

    /// <summary>Has an undecided value chosen without its data.</summary>
    /// <remarks>Its writer must have given up, or it could conclude that its write has succeeded.</remarks>
    public async ValueTask<bool> TrySettleAsync(
        RegisterKey key, RegisterValue undecided, CancellationToken cancellationToken)
    {
        if (!await engine.Losses.TryAddAsync(key, undecided.Slot, isUndecided: true)
            || !await _fallbacks.TryKeepAsync(key, undecided, cancellationToken))
        {
            return false;
        }

        RegisterSettler settler = engine.Quorum.Settler;
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            await settler.PauseAsync(attempt, cancellationToken);
            using StorePlacement.Use use = engine.Enter();
            PreparedRegister prepared = await settler.PrepareAsync(key, undecided.Slot, cancellationToken);
            if (prepared is not { Undecided: { } open, Views: { } views }
                || !open.Entry.Data.SequenceEqual(undecided.Data))
            {
                return prepared.Error == ObjectError.None;
            }

            // A completion does not read its parts, so it would acknowledge an object with an unreadable one.
            Proposal value = views.ToProposal(open, prepared.Ballot) with { SpareShards = 0, SafeHolders = 0, AsksEveryDrive = true };
            value = key.Space == RegisterSpace.Parts ? value.AsRemoval(prepared.Ballot) : value;
            AcceptRound round = await settler.ProposeAsync(views.Partition, value, cancellationToken);
            if (round.IsChosen)
            {
                return true;
            }

            await AdmitAsync(views.Partition, value, round.LackingShards, cancellationToken);
        }

        return false;
    }

    // Without a write quorum, the outage affects all values. And a move would discard the shard of its absent drive.
    private bool IsOverdue(Partition partition) =>
        partition.Quorums.CanWrite(partition.WritableAtAll())
        && !partition.Drives.Any(replica => replica is { IsJoint: true, State: DriveState.Offline })
        && partition.Drives.Min(replica => engine.Absences.Observe(replica.Members[0].Drive)) >= AbsenceTimeout;

    private static async ValueTask AdmitAsync(
        Replica position, DataId data, long length, CancellationToken cancellationToken)
    {
        foreach (DriveReplica member in position.Members)
        {
            if (!IsDamage((await MeasureAsync(member, data)).Fault))
            {
                continue;
            }

            // The drive that leaves a position drops its shard after the move, so the shard is copied as it is.
            DriveReplica leaving = position.Members[0];
            if (member == leaving
                || leaving.State == DriveState.Offline
                || IsDamage(await CopyAsync(leaving, member, data, cancellationToken)))
            {
                _ = await member.Drive.AdmitLostShardAsync(data, length);
            }
        }
    }

    private static bool IsDamage(DriveFault fault) =>
        fault is DriveFault.NotFound or DriveFault.Corrupt or DriveFault.Io;

    /// <returns>The fault of the source. If the target fails, it lacks the shard and refuses the value.</returns>
    private static async ValueTask<DriveFault> CopyAsync(
        DriveReplica source, DriveReplica target, DataId data, CancellationToken cancellationToken)
    {
        DriveResult<IShardReader> opened = await source.OpenShardAsync(data);
        if (!opened.IsOk)
        {
            return opened.Fault;
        }

        await using IShardReader reader = opened.Value;
        ShardId shard = new(data, reader.Label == ShardLabel.Unknown ? null : reader.Label);
        DriveResult<IShardWriter> created = await target.CreateShardAsync(shard, reader.Length);
        if (!created.IsOk)
        {
            return DriveFault.None;
        }

        await using IShardWriter writer = created.Value;
        for (long offset = 0; offset < reader.Length; offset += StripeGeometry.ChunkSize)
        {
            cancellationToken.ThrowIfCancellationRequested();
            int length = (int)Math.Min(StripeGeometry.ChunkSize, reader.Length - offset);
            DriveResult<ShardBytes> read = await source.FetchShardAsync(reader, offset, length);
            if (!read.IsOk)
            {
                return read.Fault;
            }

            using IDisposable owner = read.Value.Owner;
            if (await target.WriteShardAsync(writer, [read.Value.Memory]) != DriveFault.None)
            {
                return DriveFault.None;
            }
        }

        _ = await target.SealShardAsync(writer, checksum: null);
        return DriveFault.None;
    }

    // All shards of a piece have the same length, which an unparsable record does not reveal.
    private static async ValueTask<long> FindLengthAsync(Partition partition, DataId data) =>
        (await Task.WhenAll(partition.Drives.Select(drive => MeasureAsync(drive, data)))).Max(length => length.Value);

    private static async Task<DriveResult<long>> MeasureAsync(Replica drive, DataId data)
    {
        DriveResult<IShardReader> opened = await drive.OpenShardAsync(data);
        if (!opened.IsOk)
        {
            return opened.Fault;
        }

        await using IShardReader reader = opened.Value;
        return reader.Length;
    }
}
