using Cairn.Drives.Os;
using Cairn.Drives.Reading;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Shards;

/// <summary>Opens a shard, and finds out which of its piece's shards it is.</summary>
/// <remarks>
/// The best evidence decides: a proof, then the header of the file, and then the index that was recorded with it.
/// See: docs/design/integrity.md.
/// </remarks>
internal sealed class ShardOpening(SlotCache slots, ShardFiles files, Action<DriveIoException> onFault)
{
    /// <exception cref="DriveIoException">The shard is missing or damaged, or the device failed.</exception>
    public async ValueTask<IShardReader> OpenAsync(DataId data, ShardRow row, CancellationToken cancellationToken)
    {
        if (row.IsInline)
        {
            ShardOrigin origin = await ReadOriginAsync(data, row);
            if (origin.IsForeign)
            {
                throw new DriveIoException(DriveFault.Corrupt, $"Shard {data} was not written to this drive.");
            }

            return new InlineShardReader(row.Inline) { Label = LabelOf(row, origin), IsProven = origin.IsProven };
        }

        ShardLabel? recorded = row.Proof?.Label ?? LabelOf(row, await ReadOriginAsync(data, row));
        IDriveFile file = await files.OpenAsync(data, cancellationToken);
        LocalShardReader reader = await LocalShardReader.OpenAsync(data, file, row, onFault, cancellationToken);
        try
        {
            reader.Label = reader.IsProven ? recorded : await FindLabelAsync(reader, cancellationToken) ?? recorded;
            return reader;
        }
        catch
        {
            await reader.DisposeAsync();
            throw;
        }
    }

    /// <summary>Keeps the row of a held shard. An inline shard also keeps its proof, because the entry may go first.</summary>
    public async ValueTask KeepAsync(DataId data, byte[] row)
    {
        byte[] key = ShardRow.Key(data);
        files.Holds.Keep(data, ShardRow.Shorten(key, row));
        try
        {
            if (!ShardRow.IsOfFile(row) && ShardRow.Decode(key, row) is { IsInline: true } shard)
            {
                files.Holds.KeepOrigin(data, shard.Inline, await ReadOriginAsync(data, shard));
            }
        }
        catch (DriveIoException)
        {
            // Opening the shard reports the fault.
        }
    }

    // Without an entry, nothing tells an inline shard from a neighbor's. The proof of a file does not depend on entries.
    private static ShardLabel? LabelOf(ShardRow row, ShardOrigin origin) =>
        origin.Position is { } position ? new ShardLabel(position, DataShards: 0)
        : row.IsInline || row.Referrers.Count == 0 ? ShardLabel.Unknown
        : null;

    private async ValueTask<ShardOrigin> ReadOriginAsync(DataId data, ShardRow row)
    {
        ShardOrigin origin = await ShardOrigin.ReadAsync(data, row, slots.ReadAsync);
        return origin.Position is null && row.IsInline ? files.Holds.FindOrigin(data, row.Inline.Span) : origin;
    }

    private static async ValueTask<ShardLabel?> FindLabelAsync(LocalShardReader reader, CancellationToken cancellationToken)
    {
        try
        {
            // Most headers are in the page cache, where reading them needs no other thread.
            return reader.TryCheckCachedHeader(out ShardLabel? label) ? label : await reader.CheckHeaderAsync(cancellationToken);
        }
        catch (DriveIoException)
        {
            // A read of the first chunk reports the fault. The other chunks may be needed.
            return null;
        }
    }
}
