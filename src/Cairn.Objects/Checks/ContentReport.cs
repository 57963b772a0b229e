namespace Cairn.Objects.Checks;

/// <summary>What a node found when it compared contents. Each version is in one of the counts.</summary>
public sealed record ContentReport
{
    public long Intact { get; init; }

    public long Damaged { get; init; }

    /// <summary>Not compared, because only a client has the key.</summary>
    public long CustomerKey { get; init; }

    /// <summary>Not compared, because this node lacks the master key.</summary>
    public long MissingMasterKey { get; init; }

    /// <summary>Not compared, because another store gave an ETag that is not the MD5 of the bytes.</summary>
    public long ForeignETag { get; init; }

    /// <summary>Not compared, because too few shards could be read.</summary>
    public long Unreadable { get; init; }

    /// <summary>The first of the damaged versions. The log names all of them.</summary>
    public required IReadOnlyList<DamagedVersion> DamagedVersions { get; init; }
}
