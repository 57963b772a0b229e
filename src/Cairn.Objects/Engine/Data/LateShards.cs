using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Engine.Data;

/// <summary>The shards of a piece that were still on their way to slow nodes when its write went on.</summary>
/// <param name="Positions">The positions of those shards.</param>
/// <param name="Seals">By position, the calls that make the shards durable.</param>
internal sealed record LateShards(PositionSet Positions, Task<DriveFault>?[] Seals)
{
    /// <summary>Returns the call that makes a position's shard durable, or null if that shard is not late.</summary>
    public Task<DriveFault>? FindSeal(int position) => Positions.Contains(position) ? Seals[position] : null;
}
