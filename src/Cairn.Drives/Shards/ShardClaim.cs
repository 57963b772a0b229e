using Cairn.Drives.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Shards;

/// <summary>
/// Ownership of a shard file that has no row yet. It is granted when the file is created, and lost when it is removed.
/// </summary>
/// <remarks>Purpose: a delayed writer uses it to check whether the file with that name is still its own.</remarks>
/// <param name="data">The shard.</param>
/// <param name="isReplacement">True if the file will replace the shard's current file.</param>
internal sealed class ShardClaim(DataId data, bool isReplacement = false)
{
    private long _length = -1;

    public DataId Data => data;

    /// <summary>The name of the file until it is renamed into place.</summary>
    public DataId Name { get; } = isReplacement ? ShardFiles.ReplacementOf(data) : data;

    /// <summary>True if all bytes are durable, so that an accept may refer to the shard.</summary>
    public bool IsSealed => _length >= 0;

    /// <summary>Size of the sealed shard, in bytes.</summary>
    public long Length => Math.Max(_length, 0);

    /// <summary>How often <see cref="AbandonedShards"/> has found the shard waiting for its accept.</summary>
    public int Rounds { get; set; }

    /// <summary>The file's ticket from <see cref="DirectorySyncs"/>; null until the file exists.</summary>
    public Lazy<Task>? DirectoryTicket { get; set; }

    /// <summary>The label in the file's header.</summary>
    public ShardLabel? Label { get; set; }

    /// <summary>The tags of the chunks. They are null until all are written, and for a lost shard.</summary>
    public byte[]? Tags { get; set; }

    /// <summary>Returns the proof for the shard's row, or null if the shard has no file.</summary>
    /// <param name="position">The position to record if the writer has named none.</param>
    public FileProof? FindProof(byte position) =>
        Tags is null ? null : FileProof.Of(Label ?? new ShardLabel(position, DataShards: 0), Tags);

    /// <returns>True.</returns>
    public bool Seal(long length)
    {
        _length = length;
        return true;
    }
}
