using Cairn.Objects.Swaps;

namespace Cairn.Objects.Recoding;

/// <summary>The result of re-encoding one slot, and the amount of work that it took.</summary>
/// <param name="Verdict">What happened to the slot.</param>
/// <param name="Bytes">The size of the re-encoded pieces before erasure coding. It is 0 for any other verdict.</param>
internal readonly record struct RecodeOutcome(RecodeVerdict Verdict, long Bytes = 0)
{
    /// <summary>Why the verdict is Unavailable, if known, in words that follow the name of the object.</summary>
    public string? Reason { get; init; }
}
