namespace Cairn.Client.Admin;

/// <summary>How much room a store has, in bytes.</summary>
/// <remarks>
/// Counted by the file systems of the drives: other files there count as used,
/// and drives that share one count it once, unless their node runs an older release.
/// </remarks>
/// <param name="Usable">For data, with the parity of the class STANDARD taken off.</param>
/// <param name="Used">The part of it that is taken.</param>
/// <param name="Raw">On the drives.</param>
/// <param name="RawUsed">The part of it that is taken.</param>
public sealed record CapacityReport(long Usable, long Used, long Raw, long RawUsed)
{
    /// <summary>When all this was true.</summary>
    public required DateTimeOffset AsOf { get; init; }

    /// <summary>Nodes with a drive whose size is not known, and is left out.</summary>
    public required IReadOnlyList<string> Missing { get; init; }
}
