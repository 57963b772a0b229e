using Cairn.Primitives.Ids;

namespace Cairn.Objects.Usage;

/// <summary>The keys of a bucket from one key up to the first key of the next range.</summary>
/// <param name="From">A key in UTF-8; empty for the first range.</param>
/// <param name="Totals">As counted last.</param>
/// <param name="Written">The bytes of its recent versions, by the day on which they were written.</param>
/// <param name="Counted">Drawn before the last count began; zero: there was none.</param>
/// <param name="IsStale">The range has to be counted again.</param>
internal sealed record KeyRange(byte[] From, UsageTotals Totals, DayBytes[] Written, Ballot Counted, bool IsStale)
{
    public static KeyRange Uncounted { get; } = new([], default, [], Ballot.Zero, IsStale: true);

    public bool WasCounted => Counted != Ballot.Zero;

    public KeyRange Join(KeyRange next) => new(
        From,
        Totals.Plus(next.Totals),
        DayBytes.Sum(Written.Concat(next.Written)),
        Counted > next.Counted ? Counted : next.Counted,
        IsStale || next.IsStale);
}
