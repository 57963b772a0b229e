using Cairn.Primitives.Ids;

namespace Cairn.Drives.Registers;

/// <summary>Requests one page of registers in key order.</summary>
/// <remarks>
/// With a delimiter, a drive does not return every register under a common prefix. It returns them up to and including
/// the first one that has a live committed entry, and then seeks past the prefix. That register is the evidence that
/// the prefix exists. If the evidence turns out to be invalid, the caller asks again with From inside the prefix.
/// </remarks>
public sealed record ListRequest
{
    public required RegisterSpace Space { get; init; }

    public required BucketId Bucket { get; init; }

    /// <summary>Only names that start with this prefix are listed.</summary>
    public ReadOnlyMemory<byte> Prefix { get; init; }

    /// <summary>The first name to return (inclusive). To start after a name, append a NUL to it.</summary>
    public ReadOnlyMemory<byte> From { get; init; }

    /// <summary>Groups names up to the delimiter's first occurrence after the prefix. Empty for no grouping.</summary>
    public ReadOnlyMemory<byte> Delimiter { get; init; }

    /// <summary>
    /// Also returns every committed noncurrent version and tombstone. If a register has more versions than fit in a
    /// page, continue with From set to its name and with OlderThan.
    /// </summary>
    public bool AllVersions { get; init; }

    /// <summary>With AllVersions, limits the register named by From to versions with a lower birth.</summary>
    public Ballot? OlderThan { get; init; }

    /// <summary>
    /// If true, a drive on which the bucket is not closed responds as non-voting, because it could still accept a value
    /// that the listing did not see.
    /// </summary>
    public bool OnlyIfClosed { get; init; }

    /// <summary>
    /// Limits the listing to these partitions; null means all. The response may still contain other registers,
    /// because a drive that skips many of them returns one to show how far it got.
    /// </summary>
    public PartitionFilter? Partitions { get; init; }

    /// <summary>
    /// If a register cannot be settled, the coordinator lists a value that it may have, instead of failing. Drives
    /// ignore this property.
    /// </summary>
    public bool ShowsUndecided { get; init; }

    /// <summary>The coordinator fails if the only drive of the store may have lost a key. Drives ignore this property.</summary>
    public bool IsStrict { get; init; }

    /// <summary>The maximum number of entries to return, from 1 to 10,000.</summary>
    public required int Limit { get; init; }
}
