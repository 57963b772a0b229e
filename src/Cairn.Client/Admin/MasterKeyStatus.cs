namespace Cairn.Client.Admin;

/// <summary>A master key, without the key itself.</summary>
public sealed record MasterKeyStatus
{
    public required string Name { get; init; }

    /// <summary>Tells it from other keys of the name; 16 hexadecimal digits.</summary>
    public required string Fingerprint { get; init; }

    /// <summary>When the first object was encrypted with it; null: none was.</summary>
    public DateTimeOffset? UsedSince { get; init; }

    /// <summary>When a rotation found that nothing needs it any more; null: something may.</summary>
    public DateTimeOffset? UnusedSince { get; init; }

    /// <summary>The nodes that have it.</summary>
    public required IReadOnlyList<string> Nodes { get; init; }

    /// <summary>The nodes that cannot read objects for lack of it.</summary>
    public required IReadOnlyList<string> MissingOn { get; init; }

    /// <summary>The buckets whose default encryption names it, so that their next objects need it; null if there are none.</summary>
    public IReadOnlyList<string>? DefaultOf { get; init; }
}
