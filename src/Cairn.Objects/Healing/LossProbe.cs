using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>Finds out whether a value can be read, by reading all of it.</summary>
internal sealed class LossProbe(StoreEngine engine)
{
    /// <summary>Whether shards outside the partition count. Healing can bring them back, but clients do not read them.</summary>
    public bool UsesStrays { get; init; } = true;

    /// <summary>Examines a slot. The kind Undecided means that its value has not been settled yet.</summary>
    public async ValueTask<LossFinding> ExamineAsync(
        RegisterKey key, VersionId slot, CancellationToken cancellationToken)
    {
        LossFinding found = await ReadAsync(key, slot, cancellationToken);
        if (found.Value is not { } value)
        {
            return found;
        }

        if (await FindLossAsync(key, value, cancellationToken) is not { } kind)
        {
            // An open value that has its shards only waits for a write quorum.
            return found.Kind is null ? found : new LossFinding(LossKind.Unreachable, null);
        }

        // The shards may be gone because a client has replaced the value.
        LossFinding again = await ReadAsync(key, slot, cancellationToken);
        return again.Value?.Data.SequenceEqual(value.Data) == true
            ? again with { Kind = again.Kind ?? kind }
            : new LossFinding(LossKind.Unreachable, null);
    }

    /// <returns>Why the value cannot be read, or null if it can.</returns>
    public async ValueTask<LossKind?> FindLossAsync(
        RegisterKey key, RegisterValue value, CancellationToken cancellationToken)
    {
        IReadOnlyList<DataPiece> pieces = engine.PiecesOf(key, value.Body, value.Data);
        if (pieces.Count != value.Data.Count || !engine.Records.CanParse(key.Space, value))
        {
            return LossKind.Unparsable;
        }

        foreach (DataPiece piece in pieces)
        {
            if (await FindLossAsync(engine.PartitionOf(key), piece, cancellationToken) is { } kind)
            {
                return kind;
            }
        }

        return pieces.Count > 0 && await IsCorruptAsync(key, value, cancellationToken) ? LossKind.Corrupt : null;
    }

    // A value stays corrupt while a drive is offline, because the contradicting shard may be on that drive.
    private async ValueTask<bool> IsCorruptAsync(RegisterKey key, RegisterValue value, CancellationToken cancellationToken)
    {
        List<MissedWrite> lines = await engine.Losses.FindAsync(LossJournal.Corrupt, key, cancellationToken);
        lines.RemoveAll(line => line.Slot != value.Slot);
        Partition partition = engine.PartitionOf(key);
        return lines is [var listed, ..]
            && ((listed.Ballot > value.Birth && partition.ReachableAtAll() != partition.All)
                || await engine.IsCorruptAsync(key, value, cancellationToken));
    }

    private async ValueTask<LossFinding> ReadAsync(RegisterKey key, VersionId slot, CancellationToken cancellationToken)
    {
        ObjectResult<ResolvedRegister> read =
            await engine.Quorum.ReadAsync(key, slot, withInline: false, cancellationToken);
        if (read.IsOk)
        {
            return new LossFinding(null, read.Value.Slot);
        }

        using StorePlacement.Use use = engine.Enter();
        PreparedRegister prepared = await engine.Quorum.Settler.PrepareAsync(key, slot, cancellationToken);
        return prepared.Undecided is { Entry: { Data.Count: > 0 } entry } && entry.Slot == slot
            ? new LossFinding(LossKind.Undecided, RegisterValue.Of(entry))
            : new LossFinding(LossKind.Unreachable, null);
    }

    private async ValueTask<LossKind?> FindLossAsync(
        Partition partition, DataPiece piece, CancellationToken cancellationToken)
    {
        LossKind? loss = await ReadPieceAsync(partition, piece, cancellationToken);
        if (loss is null || !UsesStrays)
        {
            return loss;
        }

        StrayShards strays = await StrayShards.FindAsync(engine, partition, piece, excluded: default);
        LossKind? remaining = loss;
        if (!strays.Found.IsEmpty)
        {
            remaining = await ReadPieceAsync(strays.Sources, piece, cancellationToken);
        }

        if (remaining != LossKind.Lost)
        {
            return remaining;
        }

        bool hasHeardAll = strays.IsComplete && await new FormerHolders(engine, partition).FindAwaitedAsync() is [];
        return hasHeardAll ? loss : LossKind.Unreachable;
    }

    private async ValueTask<LossKind?> ReadPieceAsync(
        Partition partition, DataPiece piece, CancellationToken cancellationToken)
    {
        PositionSet wanted = PositionSet.First(piece.Code.DataShards);
        long size = new StripeGeometry(piece.Size, piece.Code.DataShards).ShardLength;
        long offset = 0;
        while (offset < size)
        {
            // A shard that is damaged in one chunk may be intact in the next, so all shards get another try there.
            await using PieceShards shards = new(engine, partition, piece, []);
            long start = offset;
            for (; offset < size; offset += StripeGeometry.ChunkSize)
            {
                int length = (int)Math.Min(StripeGeometry.ChunkSize, size - offset);
                using StripeRun? run = await shards.ReadAsync(offset, length, wanted, cancellationToken);
                if (run is null)
                {
                    break;
                }
            }

            if (offset == start)
            {
                return shards.IsLost ? LossKind.Lost : LossKind.Unreachable;
            }
        }

        return null;
    }
}
