namespace Cairn.Client.Admin;

/// <summary>What a layout offers with the drives that work now.</summary>
public sealed record LayoutSummary
{
    /// <summary>The erasure code of the class STANDARD, as data and parity shards, for example "4+4".</summary>
    public required string Code { get; init; }

    /// <summary>The erasure code of the class REDUCED_REDUNDANCY.</summary>
    public required string ReducedCode { get; init; }

    /// <summary>True if an administrator has chosen the code, which then stays when the store grows.</summary>
    public required bool IsCodeFixed { get; init; }

    /// <summary>
    /// The bytes of STANDARD objects that fit before a drive is full; null if a drive's size is unknown.
    /// </summary>
    public long? UsableBytes { get; init; }

    /// <summary>What can fail before reading an object of the class STANDARD fails.</summary>
    public required FailureMargin Reads { get; init; }

    /// <summary>What can fail before writing an object of the class STANDARD fails.</summary>
    public required FailureMargin Writes { get; init; }

    /// <summary>The zones in the order of their names; null if the store has no zones.</summary>
    public IReadOnlyList<ZoneReport>? Zones { get; init; }
}
