using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Swaps;

/// <summary>Gives an object or part more parity before it is acknowledged, if drives failed during its write.</summary>
/// <remarks>
/// Purpose: the code of a piece is chosen for the drives that work when its upload begins.
/// Steps: (1) Find the drives that hold the value. (2) If they are too few for its spare shards, encode it again for
/// those drives. (3) Swap the pieces, and start over if another drive has failed meanwhile.
/// Failure: the value is already chosen, so an error is reported as an unknown outcome. PendingWatch commits a value
/// that could not be swapped.
/// See: docs/design/commit-proof.md, "Spare shards".
/// </remarks>
internal sealed class ExtraParity(StoreEngine engine, VersionRequirement requirement)
{
    private const int MaxAttempts = 6;

    private static readonly TimeSpan DemandPause = TimeSpan.FromMinutes(1);

    private long _lastDemand;

    /// <summary>Returns the result of a write once its data has its spare shards.</summary>
    public ValueTask<ObjectResult<RegisterValue>> EnsureAsync(
        RegisterKey key, ObjectResult<RegisterValue> written, bool isEncrypted)
    {
        // Encrypted data keeps its original ID in a form that releases before 0.3.0 do not know.
        if (written.IsOk && isEncrypted && !requirement.IsMet(ProtocolRange.WithCodeChanges))
        {
            written.Value.Shortfall?.ReleaseCommit();
            DemandFormat(key);
            return new(written);
        }

        return written is { IsOk: true, Value.Shortfall: not null }
            ? AddAsync(key, written.Value, isEncrypted)
            : new(written);
    }

    // Ends the attempts with the value as it is.
    private static bool Release(AcceptRound round)
    {
        round.ReleaseCommit();
        return true;
    }

    private static byte[] Encode(RegisterKey key, RegisterValue present, DataPiece piece, bool isEncrypted)
    {
        if (key.Space == RegisterSpace.Objects)
        {
            VersionRecord record = RecordPieces.DecodeForRecoding(key, present.Body.Span, present.Data, written: null);
            return VersionRecordCodec.Encode(record with { Pieces = [piece] });
        }

        return RecordPieces.EncodeRecodedPart(present, piece, isEncrypted);
    }

    // Every node must confirm the format, so this cannot wait until one of them has failed.
    private void DemandFormat(RegisterKey key)
    {
        TimeProvider time = engine.Environment.Time;
        long last = Volatile.Read(ref _lastDemand);
        if (engine.PartitionOf(key).Quorums.NeedsSpareShards(engine.Layout.Standard.DataShards)
            && (last == 0 || time.GetElapsedTime(last) >= DemandPause)
            && Interlocked.CompareExchange(ref _lastDemand, time.GetTimestamp(), last) == last)
        {
            engine.Background.Start(
                stopping => requirement.EnsureAsync(ProtocolRange.WithCodeChanges, stopping).AsTask());
        }
    }

    private async ValueTask<ObjectResult<RegisterValue>> AddAsync(
        RegisterKey key, RegisterValue written, bool isEncrypted)
    {
        AcceptRound round = written.Shortfall!;
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            await engine.Quorum.Settler.PauseAsync(attempt, CancellationToken.None);
            ObjectResult<ResolvedRegister> read = await engine.Quorum.ReadAsync(
                key, written.Slot, withInline: true, CancellationToken.None);
            if (!read.IsOk)
            {
                continue;
            }

            if (read.Value.Slot is not { Data.Count: 1 } present || present.Birth != written.Birth)
            {
                engine.Commits.NoteSuperseded(round.Partition, round.Proposal);
                return written;
            }

            if (await TryAddAsync(key, present, round, isEncrypted))
            {
                return written;
            }
        }

        return ObjectError.OutcomeUnknown;
    }

    private async ValueTask<bool> TryAddAsync(RegisterKey key, RegisterValue value, AcceptRound round, bool isEncrypted)
    {
        // (1)
        Partition partition = engine.PartitionOf(key);
        DataPiece piece = engine.PiecesOf(key, value.Body, value.Data)[0];
        PositionSet holders = await FindHoldersAsync(partition, key, value.Slot, piece.Id);
        if (!partition.Quorums.CanWrite(holders) && round.Proposal.Data.Contains(piece.Id))
        {
            // The quorum needs the slow drives too.
            holders |= round.Accepted & partition.WritableAtAll();
        }

        if (holders.Count >= piece.Code.DataShards + SpareShards.CountFor(partition, [piece]))
        {
            return Release(round);
        }

        if (!partition.Quorums.CanWrite(holders))
        {
            return false;
        }

        // (2)
        int width = partition.Layout.FindWriteCode(StorageClasses.Standard)!.Value.Total;
        int dataShards = holders.Count - partition.Quorums.Tolerance;
        ErasureCode code = new((byte)dataShards, (byte)(width - dataShards));
        await using RecodedPieces recoded = new(engine, key, value, code) { Targets = holders };
        if (await recoded.StageAsync(pace: null, CancellationToken.None) != RecodeVerdict.Recoded)
        {
            // A store without space for a second copy still takes the write. The safety model reports the risk.
            return recoded.IsFull && Release(round);
        }

        // (3)
        ObjectResult<RegisterValue?> swapped = await engine.Quorum.MutateAsync(
            key,
            value.Slot,
            state => state.Slot is { } present && present.Data.SequenceEqual(value.Data)
                ? MutationDecision.Accept(recoded.DraftOf(Encode(key, present, recoded.Pieces[0], isEncrypted)))
                : MutationDecision.Nothing,
            CancellationToken.None);
        recoded.IsKept = swapped.Value is not null || swapped.Error == ObjectError.OutcomeUnknown;
        return swapped.Value is { Shortfall: null } || (swapped.Error == ObjectError.StorageFull && Release(round));
    }

    private async ValueTask<PositionSet> FindHoldersAsync(
        Partition partition, RegisterKey key, VersionId slot, DataId data)
    {
        ReadRound round = new ReadRound(partition, key, slot, withInline: false, engine).Again(partition.Width);
        round.Start(partition.ReachableAtAll(), others: default);
        await round.WaitAsync(CancellationToken.None);
        PositionSet holders = default;
        foreach (int position in round.Answered)
        {
            if (round.Replies[position] is { IsOk: true, Value.Entries: var entries }
                && entries.Any(entry => entry.Data.Contains(data)))
            {
                holders = holders.With(position);
            }
        }

        return holders;
    }
}
