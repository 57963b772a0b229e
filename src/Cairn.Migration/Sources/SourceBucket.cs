namespace Cairn.Migration.Sources;

/// <summary>A bucket of a source.</summary>
/// <param name="Name">The bucket's name.</param>
/// <param name="Created">Distinguishes the bucket from others with the same name, so it must be the same in every run.</param>
/// <param name="Settings">
/// S3's documents, by their names in <see cref="Client.Settings.BucketSettingTable"/>. The entry quota holds MinIO's
/// JSON. Empty documents are ignored, and unknown names are reported.
/// </param>
public sealed record SourceBucket(string Name, DateTimeOffset Created, IReadOnlyDictionary<string, byte[]> Settings)
{
    /// <summary>Whether the policy follows MinIO's rules instead of those of AWS, so that it must be rewritten.</summary>
    public bool HasMinioPolicy { get; init; } = true;

    /// <summary>
    /// Whether listings omit the key a/b while the key a has a version or a delete marker, as those of MinIO do.
    /// </summary>
    public bool HidesNestedKeys { get; init; }

    /// <summary>Whether the bucket may have a policy that the source could not read.</summary>
    public bool IsPolicyUnknown { get; init; }

    /// <summary>The names of the settings that the bucket may have, but that the source could not read.</summary>
    public IReadOnlyCollection<string> UnknownSettings { get; init; } = [];
}
