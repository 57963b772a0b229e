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

/// <summary>Gives a chosen object or part more parity, if too few drives have accepted it for its spare shards.</summary>
/// <remarks>
/// Purpose: a drive can fail after the data was staged. The value's commit is then held back, and the commit of the
/// swap takes its place.
/// Steps: (1) Find the drives that hold the value. (2) If they are too few for its spare shards, encode it again for
/// those drives. (3) Swap the pieces, and start over if another drive has failed meanwhile.
/// Failure: the value is already chosen, so an error is reported as an unknown outcome. PendingWatch tries again.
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
        if (written.IsOk && !CanSwap(isEncrypted))
        {
            DemandFormat(key);
        }

        return written is { IsOk: true, Value.Shortfall: not null } ? AddAsync(written.Value, isEncrypted) : new(written);
    }

    /// <summary>Makes one attempt for the value that a round has proposed. That value must be chosen.</summary>
    /// <returns>True if the value is safe or superseded, or was committed because it cannot get more parity.</returns>
    public async ValueTask<bool> TryAddAsync(AcceptRound round, bool isEncrypted, CancellationToken cancellationToken)
    {
        if (!CanSwap(isEncrypted))
        {
            await CommitAsync(round);
            return true;
        }

        Proposal proposal = round.Proposal;
        ObjectResult<ResolvedRegister> read = await engine.Quorum.ReadAsync(
            proposal.Key, proposal.Slot, withInline: true, cancellationToken);
        if (!read.IsOk)
        {
            return false;
        }

        if (read.Value.Slot is not { Data.Count: > 0 } present || present.Birth != proposal.Birth)
        {
            engine.Commits.NoteSuperseded(round.Partition, proposal);
            return true;
        }

        return await TryAddAsync(round, present, isEncrypted, cancellationToken);
    }

    private static byte[] Encode(RegisterKey key, RegisterValue present, IReadOnlyList<DataPiece> pieces, bool isEncrypted)
    {
        if (key.Space != RegisterSpace.Objects)
        {
            return RecordPieces.EncodeRecodedPart(present, pieces[0], isEncrypted);
        }

        // The swap is news for the change log exactly if the value whose commit it replaces is.
        Ballot? written = VersionRecordCodec.IsRecoded(present.Body.Span) ? VersionRecordCodec.GetWritten(present) : null;
        VersionRecord record = RecordPieces.DecodeForRecoding(key, present.Body.Span, present.Data, written);
        return VersionRecordCodec.Encode(record with { Pieces = pieces });
    }

    // Encrypted data keeps its original ID in a form that releases before 0.3.0 do not know.
    private bool CanSwap(bool isEncrypted) => !isEncrypted || requirement.IsMet(ProtocolRange.WithCodeChanges);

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

    private async ValueTask<ObjectResult<RegisterValue>> AddAsync(RegisterValue written, bool isEncrypted)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            await engine.Quorum.Settler.PauseAsync(attempt, CancellationToken.None);
            if (await TryAddAsync(written.Shortfall!, isEncrypted, CancellationToken.None))
            {
                return written;
            }
        }

        return ObjectError.OutcomeUnknown;
    }

    private async ValueTask<bool> TryAddAsync(
        AcceptRound round, RegisterValue value, bool isEncrypted, CancellationToken cancellationToken)
    {
        // (1)
        RegisterKey key = round.Proposal.Key;
        Partition partition = engine.PartitionOf(key);
        IReadOnlyList<DataPiece> pieces = engine.PiecesOf(key, value.Body, value.Data);
        PositionSet holders = await FindHoldersAsync(partition, key, value);
        if (!partition.Quorums.CanWrite(holders) && round.Proposal.Data.SequenceEqual(value.Data))
        {
            // The quorum needs the slow drives too.
            holders |= round.Accepted & partition.WritableAtAll();
        }

        if (holders.Count >= pieces.Max(piece => piece.Code.DataShards) + SpareShards.CountFor(partition, pieces))
        {
            await CommitAsync(round);
            return true;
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
        bool isFull;
        if (await recoded.StageAsync(pace: null, cancellationToken) == RecodeVerdict.Recoded)
        {
            // (3)
            ObjectResult<RegisterValue?> swapped = await engine.Quorum.MutateAsync(
                key,
                value.Slot,
                state => state.Slot is { } present && present.Data.SequenceEqual(value.Data)
                    ? MutationDecision.Accept(recoded.DraftOf(Encode(key, present, recoded.Pieces, isEncrypted)))
                    : MutationDecision.Nothing,
                CancellationToken.None);
            recoded.IsKept = swapped.Value is not null || swapped.Error == ObjectError.OutcomeUnknown;
            if (swapped.Value is { Shortfall: null })
            {
                return true;
            }

            isFull = swapped.Error == ObjectError.StorageFull;
        }
        else
        {
            isFull = recoded.IsFull;
        }

        // A store without space for a second copy still takes the write. The safety model reports the risk.
        if (isFull)
        {
            await CommitAsync(round);
        }

        return isFull;
    }

    // Another round may have chosen the value again and held back its own commit. That commit must not be left to
    // PendingWatch, because an overwrite could come first, and the change log would then miss an acknowledged write.
    private async ValueTask CommitAsync(AcceptRound round)
    {
        Proposal proposal = round.Proposal;
        round.ReleaseCommit();
        ObjectResult<ResolvedRegister> read = await engine.Quorum.ReadAsync(
            proposal.Key, proposal.Slot, withInline: false, CancellationToken.None);
        if (read.Value?.Slot is not { } present
            || present.Birth != proposal.Birth
            || (round.IsChosen && present.Ballot == proposal.Ballot))
        {
            return;
        }

        await engine.Quorum.Settler.ClearAsync(proposal.Key, proposal.Slot, CancellationToken.None, held =>
        {
            if (held.Proposal.Data.SequenceEqual(present.Data))
            {
                held.ReleaseCommit();
            }
        });
    }

    private async ValueTask<PositionSet> FindHoldersAsync(Partition partition, RegisterKey key, RegisterValue value)
    {
        ReadRound round = new ReadRound(partition, key, value.Slot, withInline: false, engine).Again(partition.Width);
        round.Start(partition.ReachableAtAll(), others: default);
        await round.WaitAsync(CancellationToken.None);
        PositionSet holders = default;
        foreach (int position in round.Answered)
        {
            if (round.Replies[position] is { IsOk: true, Value.Entries: var entries }
                && entries.Any(entry => entry.Data.SequenceEqual(value.Data)))
            {
                holders = holders.With(position);
            }
        }

        return holders;
    }
}
