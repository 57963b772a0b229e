using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Remedies;

namespace Cairn.Objects.Healing;

/// <summary>A version, part or upload that cannot be read.</summary>
/// <param name="Id">Identifies the entry in commands.</param>
/// <param name="Name">The bucket and key, followed by the part or upload if it is not an object.</param>
/// <param name="Version">The version ID.</param>
/// <param name="Kind">Why it cannot be read.</param>
public sealed record LostVersion(string Id, string Name, VersionId Version, LossKind Kind)
{
    public required string Bucket { get; init; }

    /// <summary>The ID that a migrated version had in its former store, or null.</summary>
    public Guid? Origin { get; init; }

    /// <summary>The version ID that clients know.</summary>
    public string VersionName => VersionOrigin.NameOf(Version, Origin);

    /// <summary>The object key, or null if the entry is not a version of an object.</summary>
    public string? Key { get; init; }

    /// <summary>When the version was written, if that is known.</summary>
    public DateTimeOffset? Written { get; init; }

    /// <summary>When the key's last readable state was written, or null if it has none.</summary>
    public DateTimeOffset? LastReadable { get; init; }

    /// <summary>The drives that may still hold shards of the version, because they are offline, recovering or drained.</summary>
    public IReadOnlyList<string> AbsentDrives { get; init; } = [];

    /// <summary>A sentence about another site that has a copy or may have one, or null.</summary>
    public string? OtherSite { get; init; }

    /// <summary>Whether object lock protects the version.</summary>
    public bool IsLocked { get; init; }

    /// <summary>
    /// The command that resolves the entry without destroying readable data, or null if there is none.
    /// </summary>
    public Remedy? Remedy { get; init; }

    /// <summary>Whether the store still counts on one of the absent drives.</summary>
    internal bool NeedsForce { get; init; }
}
