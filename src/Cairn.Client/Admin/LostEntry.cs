using Cairn.Primitives.Remedies;

namespace Cairn.Client.Admin;

/// <summary>A version, part or upload that cannot be read.</summary>
/// <param name="Id">Identifies the entry when it is given up or reverted.</param>
/// <param name="Name">The bucket and key, followed by the part or upload if it is not an object.</param>
/// <param name="Version">The version ID, which is "null" in a bucket without versioning.</param>
/// <param name="State">lost, undecided, unreachable, unparsable or damaged. There may be more.</param>
public sealed record LostEntry(string Id, string Name, string Version, string State)
{
    /// <summary>When the version was written, if that is known.</summary>
    public DateTimeOffset? Written { get; init; }

    /// <summary>When the state to which the key can be reverted was written, or null if there is none.</summary>
    public DateTimeOffset? LastReadable { get; init; }

    /// <summary>The drives that may still hold shards of the version, because they are offline, recovering or drained.</summary>
    public required IReadOnlyList<string> AbsentDrives { get; init; }

    /// <summary>A sentence about another site that has a copy or may have one, or null.</summary>
    public string? OtherSite { get; init; }

    /// <summary>Whether object lock protects the version.</summary>
    public bool IsLocked { get; init; }

    /// <summary>
    /// The command that resolves the entry without destroying readable data, or null if there is none.
    /// </summary>
    public Remedy? Remedy { get; init; }
}
