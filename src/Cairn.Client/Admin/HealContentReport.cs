namespace Cairn.Client.Admin;

/// <summary>The result of comparing contents with their ETags and checksums. Each version is in one of the counts.</summary>
public sealed record HealContentReport
{
    public long Intact { get; init; }

    /// <summary>These versions are also among the unrepaired ones of the node that found them.</summary>
    public long Damaged { get; init; }

    /// <summary>Not compared, because only a client has the key (SSE-C). Their shards agree.</summary>
    public long CustomerKey { get; init; }

    /// <summary>Not compared, because the node lacks the master key. Their shards agree.</summary>
    public long MissingMasterKey { get; init; }

    /// <summary>Not compared, because another store gave an ETag that is not the MD5 of the bytes. Their shards agree.</summary>
    public long ForeignEtag { get; init; }

    /// <summary>Not compared, because too few shards could be read.</summary>
    public long Unreadable { get; init; }

    /// <summary>Up to 1,000 from each node, sorted. The logs of the nodes name all of them.</summary>
    public required IReadOnlyList<DamagedObject> DamagedObjects { get; init; }
}
