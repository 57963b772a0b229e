using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Commit;

/// <summary>Changes the proof in the row of a shard file, if there is such a row.</summary>
/// <param name="data">The shard.</param>
/// <param name="proof">The new proof.</param>
/// <param name="isOptional">
/// The proof is for an old shard. It gives way to one that a replacement has recorded since, and to a full drive.
/// </param>
internal sealed class FileProofOperation(DataId data, FileProof? proof, bool isOptional) : FaultOperation
{
    public override bool NeedsRoom => isOptional;

    public override async ValueTask EvaluateAsync(BatchScope scope)
    {
        byte[] key = ShardRow.Key(data);
        if (await scope.GetIntactAsync(IndexFamily.Shards, key) is { } row
            && ShardRow.Decode(key, row) is { IsInline: false } shard
            && !(isOptional && shard.ProvesFile))
        {
            scope.Put(IndexFamily.Shards, key, (shard with { Proof = proof }).Encode(key));
        }
    }
}
