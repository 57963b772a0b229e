namespace Cairn.Objects.Checks;

/// <summary>What is to be checked.</summary>
public sealed record CheckRequest
{
    /// <summary>Identifies the check: the same on all nodes that take part.</summary>
    public required string Id { get; init; }

    /// <summary>Null: all buckets.</summary>
    public string? Bucket { get; init; }

    /// <summary>Only keys that begin so.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>All data is read and compared with its checksums; otherwise only whether it is there.</summary>
    public bool Verifies { get; init; }

    /// <summary>The objects whose contents this node compares with their ETags and checksums; null for none.</summary>
    public ContentShare? Contents { get; init; }

    /// <summary>Always empty. Nodes of releases 0.3.0 and 0.4.0 expect this field in the message.</summary>
    public IReadOnlyList<string> OtherNodes { get; init; } = [];
}
