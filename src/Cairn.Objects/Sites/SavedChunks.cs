using System.Globalization;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>The chunks that a slow transfer has saved, so that it can continue after an outage or a restart.</summary>
/// <remarks>
/// Invariant: chunks belong to one source, because two copies of a write can have different ciphertext.
/// Failure: IOException where too few drives answer.
/// </remarks>
internal sealed class SavedChunks(StoreEngine engine, SiteRecords records, SlotWalk walk, ulong source, SlotName name)
{
    /// <summary>A multiple of PieceRange.MostBytes. A transfer holds up to two chunks in memory.</summary>
    public const int ChunkBytes = 4 << 20;

    private const int PageSize = 1000;

    // The slash at the end keeps a listing from finding the chunks of other versions.
    private readonly string _key = string.Create(
        CultureInfo.InvariantCulture, $"{SiteRecords.ChunkPrefix}{name.Bucket}/{name.Key}/{source:x16}-{name.Slot}/");

    /// <summary>Returns the version under which the chunk that contains a run is stored.</summary>
    public static VersionId SlotOf(PieceRange range) => new(new Ballot(
        ((ulong)(range.Piece + 1) << 32) | (ulong)(range.Offset / ChunkBytes), range.Birth.Clock ^ range.Birth.Incarnation));

    public async ValueTask<HashSet<VersionId>> ListAsync(CancellationToken cancellationToken)
    {
        HashSet<VersionId> slots = [];
        BucketId hidden = await records.FindBucketAsync(cancellationToken);
        for (WalkCursor? cursor = WalkCursor.Start; cursor is not null;)
        {
            (List<(string Key, RegisterValue Value)> rows, cursor) =
                await walk.ListAsync(hidden, _key, cursor, PageSize, cancellationToken);
            slots.UnionWith(rows.Where(row => row.Key == _key).Select(row => row.Value.Slot));
        }

        return slots;
    }

    public async ValueTask<HeldWrite?> FindAsync(VersionId slot, CancellationToken cancellationToken)
    {
        RegisterKey register = await FindRegisterAsync(cancellationToken);
        return (await engine.Quorum.ReadAsync(register, slot, withInline: true, cancellationToken)).Demand().Slot is { } value
            ? new HeldWrite(0, register, value)
            : null;
    }

    /// <param name="slot">The chunk.</param>
    /// <param name="write">The write that it belongs to.</param>
    /// <param name="runs">Its bytes. All runs except the last are full.</param>
    /// <param name="cancellationToken">It may or may not be saved.</param>
    public async Task SaveAsync(VersionId slot, SharedWrite write, List<ReadOnlyMemory<byte>> runs, CancellationToken cancellationToken)
    {
        Md5 md5 = new();
        runs.ForEach(run => md5.Append(run.Span));
        byte[] digest = new byte[ETag.Md5Size];
        md5.WriteDigest(digest);
        long size = runs.Sum(run => run.Length);
        VersionRecord record = new()
        {
            Size = size,
            StorageClass = write.Record.StorageClass,
            ETag = ETag.Of(digest, partCount: 0),
            Pieces = [write.Record.Pieces[0] with { Size = size }],
        };
        SharedWrite chunk = new(new WriteId(0, slot.Birth), record, default);
        await using StagedWrite staged = new(engine.Data, await FindRegisterAsync(cancellationToken), slot.Birth);
        await staged.TryFillAsync(
            chunk, range => Task.FromResult<ReadOnlyMemory<byte>?>(runs[(int)(range.Offset / PieceRange.MostBytes)]), cancellationToken);

        // A canceled write may still take effect.
        staged.IsKept = true;
        ObjectResult<RegisterValue?> written = await engine.Quorum.MutateAsync(
            staged.Register, slot, _ => MutationDecision.Accept(staged.DraftOf(slot, chunk, lineage: null)), cancellationToken);
        staged.IsKept = written.Error is ObjectError.None or ObjectError.OutcomeUnknown;
        written.Demand();
    }

    public async ValueTask DropAsync(CancellationToken cancellationToken) =>
        await DropAsync(await ListAsync(cancellationToken), cancellationToken);

    public async ValueTask DropAsync(IEnumerable<VersionId> slots, CancellationToken cancellationToken)
    {
        foreach (VersionId slot in slots)
        {
            (await engine.Quorum.MutateAsync(
                await FindRegisterAsync(cancellationToken),
                slot,
                state => state.Slot is null
                    ? MutationDecision.Nothing
                    : MutationDecision.Accept(new RegisterDraft { Slot = slot, IsRemoval = true }),
                cancellationToken)).Demand();
        }
    }

    private async ValueTask<RegisterKey> FindRegisterAsync(CancellationToken cancellationToken) =>
        RegisterNames.OfObject(await records.FindBucketAsync(cancellationToken), _key);
}
