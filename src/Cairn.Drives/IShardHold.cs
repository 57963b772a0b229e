using Cairn.Primitives.Ids;

namespace Cairn.Drives;

/// <summary>
/// Pins shards on a drive for a reader until it is disposed, even if the last entry that refers to them is dropped.
/// </summary>
/// <remarks>
/// The hold is lost when the drive is closed or goes offline. It does not protect a shard that is dropped for a repair.
/// </remarks>
public interface IShardHold : IAsyncDisposable
{
    /// <summary>Whether the shard was on the drive and is pinned by this hold.</summary>
    bool Holds(DataId data);
}
