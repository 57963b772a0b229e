namespace Cairn.S3.Requests;

/// <summary>What is known about the resource of one decision, beside its bucket and key.</summary>
/// <param name="IsNamed">The address of the request names the resource and its version.</param>
public readonly record struct AccessSubject(bool IsNamed)
{
    /// <summary>The version, if the address does not name it. Null is the current one.</summary>
    public string? Version { get; init; }

    /// <summary>The tags and the ACL of the object; null if they have not been read.</summary>
    public StoredObject? Stored { get; init; }

    /// <summary>As in AccessRequest.</summary>
    public bool IsNewObject { get; init; }

    /// <summary>As in AccessRequest.</summary>
    public bool IsAboutOwnKeys { get; init; }

    /// <summary>The value of s3:prefix, instead of the one in the query.</summary>
    public string? Prefix { get; init; }
}
