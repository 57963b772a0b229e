using Cairn.Drives;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Data;

/// <summary>
/// One erasure-coded piece of a version (its body, or one part), as the version's record describes it.
/// </summary>
/// <param name="Id">The ID that names the piece's shards on all drives.</param>
/// <param name="Size">The size in bytes before erasure coding.</param>
/// <param name="Code">The numbers of data and parity shards (k and m).</param>
internal sealed record DataPiece(DataId Id, long Size, ErasureCode Code)
{
    public ShardId ShardAt(int position) => new(Id, new ShardLabel((byte)position, Code.DataShards));
}
