using Cairn.Primitives.Ids;

namespace Cairn.Drives;

/// <summary>A drive of another node, for which each wait costs a round trip.</summary>
public interface ILinkedDrive : IDrive
{
    /// <summary>The time that the last empty call to the drive's node took, or zero if it is not known.</summary>
    TimeSpan RoundTrip { get; }

    /// <summary>
    /// Checks that the drive's node is alive and reports that the drive keeps no call waiting. A late call then waits for the link.
    /// </summary>
    bool IsKeepingUp();

    /// <summary>Starts writing a shard, and lets the caller send its bytes behind the request.</summary>
    /// <param name="shard">Its data ID must not be on this drive yet.</param>
    /// <param name="sizeHint">The expected length in bytes, or 0 if it is not known.</param>
    /// <param name="early">
    /// The writer that a success will return, or null if the other node is too old. If the creation fails, so do its calls.
    /// </param>
    /// <param name="cancellationToken">A canceled call leaves nothing behind.</param>
    ValueTask<DriveResult<IShardWriter>> CreateShardAsync(
        ShardId shard, long sizeHint, out IShardWriter? early, CancellationToken cancellationToken);

    /// <summary>Opens a shard, and lets the caller send reads behind the request.</summary>
    /// <param name="data">The shard's data ID.</param>
    /// <param name="early">
    /// The reader that a success will return, or null if the other node is too old. Until then, it does not know the shard's
    /// length or label, so the caller must check both before it uses any bytes. If the opening fails, so do its reads.
    /// </param>
    /// <param name="cancellationToken">A canceled call leaves nothing open.</param>
    ValueTask<DriveResult<IShardReader>> OpenShardAsync(DataId data, out IShardReader? early, CancellationToken cancellationToken);
}
