using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Commit;

/// <summary>Removes the row of a bad shard, and prevents later accepts from referring to a sealed shard.</summary>
/// <remarks>
/// The caller removes the file, and ensures that no file of the same name is created in the meantime.
/// </remarks>
/// <param name="data">The shard.</param>
/// <param name="isFileBad">True if entries refer to the shard, and a check found its file missing or damaged.</param>
internal sealed class DropShardOperation(DataId data, bool isFileBad) : FaultOperation
{
    /// <summary>True if the shard has no row any more. It is valid once the operation has completed.</summary>
    public bool IsDropped { get; private set; }

    public override async ValueTask EvaluateAsync(BatchScope scope)
    {
        byte[] key = ShardRow.Key(data);

        // Since the check, an accept may have referred to a sealed shard, or an inline shard may have been restored.
        byte[]? row = await scope.GetIntactAsync(IndexFamily.Shards, key);
        if (row is not null && (!isFileBad || ShardRow.Decode(key, row).IsInline))
        {
            return;
        }

        IsDropped = true;
        scope.Delete(IndexFamily.Shards, key);
        scope.Files.Revoke(data);
    }
}
