namespace Cairn.Objects.Checks;

/// <summary>The outcome of comparing a version's bytes with its record. Of several pieces, the highest value counts.</summary>
internal enum ContentVerdict
{
    /// <summary>The bytes match, and all shards that could be read agree.</summary>
    Intact,

    /// <summary>The shards agree, but only a client has the key to the bytes.</summary>
    CustomerKey,

    /// <summary>The shards agree, but this node lacks the master key.</summary>
    MissingMasterKey,

    /// <summary>The shards agree. Another store gave the ETag, which is not the MD5 of the bytes, and there is no checksum.</summary>
    ForeignETag,

    /// <summary>Too few shards could be read.</summary>
    Unreadable,

    /// <summary>The shards contradict each other, so the result of a read depends on which drives answer.</summary>
    WrongShards,

    /// <summary>The bytes do not match the ETag or the checksum, or do not decrypt.</summary>
    WrongContent,
}
