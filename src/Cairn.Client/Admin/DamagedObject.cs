namespace Cairn.Client.Admin;

/// <summary>A version whose shards have valid checksums but hold wrong bytes.</summary>
public sealed record DamagedObject
{
    public required string Bucket { get; init; }

    public required string Key { get; init; }

    /// <summary>The version id; the text "null" for an object without one.</summary>
    public required string Version { get; init; }

    /// <summary>
    /// content (the bytes do not match the ETag or the checksum, or do not decrypt), or shards (the shards contradict each other, so
    /// some reads can return wrong bytes).
    /// </summary>
    public required string Problem { get; init; }
}
