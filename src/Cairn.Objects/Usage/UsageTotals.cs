namespace Cairn.Objects.Usage;

/// <summary>What a set of keys holds. Sizes are those that clients see: without parity, and without unfinished uploads.</summary>
/// <param name="Bytes">Of all versions.</param>
/// <param name="CurrentBytes">Of the current versions.</param>
/// <param name="Objects">Keys whose current version is no delete marker.</param>
/// <param name="Versions">Current and old ones, without delete markers.</param>
/// <param name="DeleteMarkers">Current and old ones.</param>
public readonly record struct UsageTotals(long Bytes, long CurrentBytes, long Objects, long Versions, long DeleteMarkers)
{
    /// <summary>How many entries a listing reads to count them.</summary>
    public long Entries => Versions + DeleteMarkers;

    public UsageTotals Plus(UsageTotals other) => Combine(other, static (own, more) => own + more);

    internal UsageTotals Minus(UsageTotals other) => Combine(other, static (own, less) => Math.Max(0, own - less));

    private UsageTotals Combine(UsageTotals other, Func<long, long, long> combine) => new(
        combine(Bytes, other.Bytes),
        combine(CurrentBytes, other.CurrentBytes),
        combine(Objects, other.Objects),
        combine(Versions, other.Versions),
        combine(DeleteMarkers, other.DeleteMarkers));
}
