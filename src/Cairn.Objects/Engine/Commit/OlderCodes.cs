using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>Lets a write succeed whose data was staged before the erasure code changed.</summary>
/// <remarks>
/// Purpose: an upload can outlast any stage of a change. If the quorum then needs added positions, their shards are
/// computed before the write is proposed. A proposal that waited for them would outlive its promises, and PendingWatch
/// would take it for abandoned. The written value is queued for re-encoding, because the scan may have passed its key.
/// See: docs/design/code-change.md.
/// </remarks>
internal sealed class OlderCodes(StoreEngine engine)
{
    /// <summary>Whether the positions that have shard files of all pieces are too few to choose the draft.</summary>
    /// <remarks>Inline shards are so small that they are computed while the proposal waits.</remarks>
    public bool NeedsExtension(Partition partition, RegisterKey key, RegisterDraft draft) =>
        partition.Layout.Progress.CodeEpoch > 0
        && draft.Staged?.InlineShards is null
        && NeedsExtension(partition, PiecesOf(key, draft));

    /// <summary>Whether the positions that have shards of all pieces are too few to choose a value with them.</summary>
    public static bool NeedsExtension(Partition partition, IReadOnlyList<DataPiece> pieces)
    {
        PositionSet encoded = FindEncoded(partition, pieces);
        return encoded != partition.All && !partition.Quorums.CanWrite(
            encoded & partition.Writable(), partition.CountHoldersFor(pieces.Select(piece => piece.Code)));
    }

    /// <summary>
    /// Writes the shards of the added positions. If that fails, the proposal finds that they are missing.
    /// </summary>
    public async ValueTask ExtendAsync(
        Partition partition, RegisterKey key, RegisterDraft draft, CancellationToken cancellationToken)
    {
        // Shards to which no entry refers yet can be read only while they are held.
        IReadOnlyList<DataPiece> pieces = PiecesOf(key, draft);
        await using HoldRound hold = new(partition, engine, pieces);
        hold.Start();
        await hold.WaitAsync(cancellationToken);
        if (hold.IsHeld)
        {
            PositionSet added = partition.Writable() - FindEncoded(partition, pieces);
            Proposal value = Proposal.Of(key, draft, Ballot.Zero);
            await new ShardRestorer(engine).RestoreAsync(partition, value, added, cancellationToken);
        }
    }

    /// <summary>Whether the draft's data may have an older code than the layout gives to new data.</summary>
    public bool IsOutdated(StoreLayout layout, RegisterKey key, RegisterDraft draft) =>
        layout.Progress.CodeEpoch > 0 && HasOlderCode(layout, key, draft);

    /// <summary>Whether a value whose writer did not commit it must be checked for an older code.</summary>
    /// <remarks>The storage class is unknown here. Recoder does nothing if the code turns out to be right.</remarks>
    public static bool MayBeOutdated(StoreLayout layout, RegisterEntry entry) =>
        layout.Progress.CodeEpoch > 0 && entry.Data.Count > 0;

    private static PositionSet FindEncoded(Partition partition, IReadOnlyList<DataPiece> pieces) =>
        pieces.Count == 0 ? partition.All : PositionSet.First(pieces.Min(piece => piece.Code.Total));

    // Data that has extra parity because a drive was missing would flood the queue in an outage. ExtraParityWatch finds it.
    private bool HasOlderCode(StoreLayout layout, RegisterKey key, RegisterDraft draft)
    {
        if (draft.Staged is { Partition.Layout: var staged })
        {
            return staged.FindWriteCode(StorageClasses.Standard) != layout.FindWriteCode(StorageClasses.Standard)
                || staged.FindWriteCode(StorageClasses.ReducedRedundancy)
                != layout.FindWriteCode(StorageClasses.ReducedRedundancy);
        }

        // The storage class is unknown here. Recoder does nothing if the code turns out to be right.
        ErasureCode standard = layout.FindWriteCode(StorageClasses.Standard)!.Value;
        return !draft.KeepsBirth && PiecesOf(key, draft).Any(piece => layout.CodeChange is null
            ? piece.Code.Total < standard.Total || piece.Code.DataShards > standard.DataShards
            : piece.Code != standard);
    }

    public IReadOnlyList<DataPiece> PiecesOf(RegisterKey key, RegisterDraft draft) =>
        draft is { Staged: { } staged, Data.Count: 0 }
            ? [staged.Piece]
            : engine.PiecesOf(key, draft.Body, draft.AllData);
}
