using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Records;
using Cairn.Objects.Swaps;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>The bytes of a write, staged for one register. Disposing removes them, unless a version may name them.</summary>
internal sealed class StagedWrite(DataStore data, RegisterKey register, Ballot birth) : IAsyncDisposable
{
    private readonly List<StagedData> _pieces = [];
    private bool _isEncrypted;

    public RegisterKey Register => register;

    public Ballot Birth => birth;

    /// <summary>A version names the bytes, or may.</summary>
    public bool IsKept { get; set; }

    /// <returns>False: the source holds the write no longer.</returns>
    /// <exception cref="IOException">The bytes cannot be had or stored.</exception>
    public async ValueTask<bool> TryFillAsync(
        SharedWrite write, Func<PieceRange, Task<ReadOnlyMemory<byte>?>> read, CancellationToken cancellationToken, bool readsAhead = true)
    {
        _isEncrypted = write.Record.Fields.Encryption is not null;
        int count = write.Record.Pieces.Count;
        for (int piece = 0; piece < count; piece++)
        {
            await using PieceBody body = new(write, piece, read, readsAhead);
            try
            {
                // Only one piece can travel inside the record.
                ObjectResult<StagedData> staged = await data.StageAsync(
                    register, write.Record.StorageClass, null, body, count == 1, cancellationToken);
                _pieces.Add(staged.Demand());
            }
            catch (IOException) when (body.IsGone)
            {
                return false;
            }
        }

        return true;
    }

    public RegisterDraft DraftOf(VersionId slot, SharedWrite write, Lineage? lineage)
    {
        DataPiece[] pieces = [.. _pieces.Select(staged => staged.Piece)];
        return new RegisterDraft
        {
            Slot = slot,
            OwnBirth = birth,
            Body = VersionRecordCodec.Encode(write.Record with { Pieces = pieces, Fields = write.Record.Fields.WithLineage(lineage) }),
            Staged = pieces.Length == 1 ? _pieces[0] : null,
            Data = pieces.Length == 1 ? [] : [.. pieces.Select(piece => piece.Id)],
            DataShards = VersionDrafts.MostDataShards(pieces),
        };
    }

    /// <summary>Call this before the write is acknowledged, because its commit is held back while it lacks its spare shards.</summary>
    /// <param name="parity">Adds the parity.</param>
    /// <param name="written">The value that the register has accepted, if any.</param>
    /// <exception cref="IOException">The value is chosen, but still lacks them.</exception>
    public async ValueTask EnsureSpareShardsAsync(ExtraParity parity, RegisterValue? written)
    {
        // The commit of a value with several pieces is never held back.
        if (written is not null && _pieces is [var only] && written.Data.Contains(only.Piece.Id))
        {
            (await parity.EnsureAsync(register, written, _isEncrypted)).Demand();
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (StagedData staged in IsKept ? [] : _pieces)
        {
            await data.DiscardAsync(staged);
        }
    }
}
