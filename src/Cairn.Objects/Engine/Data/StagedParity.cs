using Cairn.Drives.Registers;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Data;

/// <summary>Gives staged data more parity before it is proposed, if drives failed while it was written.</summary>
/// <remarks>
/// Purpose: the second encoding of a large body takes long. No drive has an entry for the body meanwhile, so readers
/// get the previous value, and no further failure can leave the key undecided.
/// Invariants: encrypted data is encrypted again for its new ID, so the result is an ordinary piece.
/// Ownership: the given data is discarded unless it is returned.
/// See: docs/design/commit-proof.md, "Spare shards".
/// </remarks>
internal sealed class StagedParity(StoreEngine engine, RegisterKey key, PieceSeal? seal)
{
    /// <summary>Each attempt leaves out the drives that have failed during the previous one.</summary>
    private const int MaxAttempts = 3;

    /// <summary>Whether too few drives have shard files of the data for its spare shards.</summary>
    public static bool IsNeeded(StagedData staged) =>
        staged.InlineShards is null
        && new PositionSet(staged.SealedPositions).Count
        < staged.Piece.Code.DataShards + SpareShards.CountFor(staged.Partition, [staged.Piece]);

    /// <returns>The data with its spare shards, the given data if a second copy does not fit, or WriteQuorumLost.</returns>
    public async ValueTask<ObjectResult<StagedData>> AddAsync(StagedData thin, CancellationToken cancellationToken)
    {
        ObjectResult<StagedData> staged = ObjectError.WriteQuorumLost;
        try
        {
            for (int attempt = 0; attempt < MaxAttempts && staged.Error == ObjectError.WriteQuorumLost; attempt++)
            {
                staged = await TryAddAsync(thin, cancellationToken);
            }
        }
        finally
        {
            if (staged.Error != ObjectError.StorageFull)
            {
                await engine.Data.DiscardAsync(thin);
            }
        }

        return staged.Error == ObjectError.StorageFull ? thin : staged;
    }

    private async ValueTask<ObjectResult<StagedData>> TryAddAsync(StagedData thin, CancellationToken cancellationToken)
    {
        Partition partition = thin.Partition;
        PositionSet targets = partition.Preferred(new PositionSet(thin.SealedPositions) & partition.WritableAtAll());
        if (!partition.Quorums.CanWrite(targets, partition.Layout.LeastHolders))
        {
            return ObjectError.WriteQuorumLost;
        }

        DataPiece piece = thin.Piece;
        int dataShards = targets.Count - partition.Quorums.Tolerance;
        ErasureCode code = new((byte)dataShards, (byte)(piece.Code.Total - dataShards));
        RegisterValue unwritten = new() { Slot = VersionId.Null, Birth = Ballot.Zero, Ballot = Ballot.Zero };
        await using ObjectDataReader source = new(engine, key, unwritten, [piece], encryption: null)
        {
            IsChecked = true,
            Seal = seal,
        };
        try
        {
            // Shards to which no entry refers can be read only while they are held. If that fails, so does the read.
            await source.TryHoldAsync(cancellationToken);
            long sizeBytes = seal is null ? piece.Size : SealedSizes.ContentOf(piece.Size);
            await using StoredPieceBody body = new(source, offset: 0, sizeBytes, pace: null);
            using BodyStager stager = new(engine, partition, code, seal, body) { MayInline = false, Targets = targets };
            ObjectResult<StagedData> staged = await stager.RunAsync(cancellationToken);
            return staged.IsOk ? staged.Value with { Digest = thin.Digest, HasExtraParity = true } : staged;
        }
        catch (DataUnavailableException)
        {
            return ObjectError.WriteQuorumLost;
        }
    }
}
