using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Shards;

/// <summary>Opens a shard, and finds out which of its piece's shards it is.</summary>
/// <remarks>
/// The best evidence decides: a proof, then the header of the file, and then the index that was recorded with it.
/// See: docs/design/integrity.md.
/// </remarks>
internal sealed class ShardOpening(IDriveIndex index, ShardFiles files, Action<DriveIoException> onFault)
{
    /// <exception cref="DriveIoException">The shard is missing or damaged, or the device failed.</exception>
    public async ValueTask<IShardReader> OpenAsync(DataId data, ShardRow row, CancellationToken cancellationToken)
    {
        if (row.IsInline)
        {
            ShardOrigin origin = await ShardOrigin.ReadAsync(index, data, row);
            if (origin.IsForeign)
            {
                throw new DriveIoException(DriveFault.Corrupt, $"Shard {data} was not written to this drive.");
            }

            return new InlineShardReader(row.Inline) { Label = LabelOf(row, origin), IsProven = origin.IsProven };
        }

        ShardLabel? recorded = row.Proof?.Label ?? LabelOf(row, await ShardOrigin.ReadAsync(index, data, row));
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

    private static ShardLabel? LabelOf(ShardRow row, ShardOrigin origin) =>
        row.Referrers.Count == 0 ? ShardLabel.Unknown
        : origin.Position is { } position ? new ShardLabel(position, DataShards: 0)
        : null;

    private static async ValueTask<ShardLabel?> FindLabelAsync(LocalShardReader reader, CancellationToken cancellationToken)
    {
        try
        {
            return await reader.CheckHeaderAsync(cancellationToken);
        }
        catch (DriveIoException)
        {
            // A read of the first chunk reports the fault. The other chunks may be needed.
            return null;
        }
    }
}
