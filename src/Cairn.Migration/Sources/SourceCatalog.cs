namespace Cairn.Migration.Sources;

/// <summary>The buckets and identities of a source.</summary>
public sealed record SourceCatalog(IReadOnlyList<SourceBucket> Buckets)
{
    /// <summary>
    /// The JSON files of MinIO's IAM export, by name: policies.json, users.json, groups.json, svcaccts.json, user_mappings.json,
    /// group_mappings.json and stsuser_mappings.json. Any of them may be missing.
    /// </summary>
    public IReadOnlyDictionary<string, byte[]> Identities { get; init; } = new Dictionary<string, byte[]>();

    /// <summary>The name of the source's root user, if it is known. Its service accounts become access keys of Cairn's root.</summary>
    public string? RootUser { get; init; }

    /// <summary>The buckets, settings and identities that cannot be read. Each one makes the migration incomplete.</summary>
    public IReadOnlyList<UnreadableItem> Unreadable { get; init; } = [];

    /// <summary>Sentences for the report about conditions that lose no data, such as a missing drive within parity.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
