using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Salvage;

/// <summary>Dates the lost records of a log by the highest ballots that the intact records around them store.</summary>
/// <remarks>A write that arrived late can have a ballot below the period. No lost write has one above it.</remarks>
internal sealed class LogGapBounds
{
    private BallotWindow _window;
    private int _closedLosses;

    /// <summary>Call this for each intact change, in order, with the number of losses before it.</summary>
    public void Add(IndexChange change, int lossCount)
    {
        if (change is not { Family: IndexFamily.System, IsDelete: false }
            || !change.Key.Span.SequenceEqual(SystemRow.HighestKey)
            || !RowSeal.IsIntact(IndexFamily.System, change.Key.Span, change.Value.Span))
        {
            return;
        }

        Ballot highest = SystemRow.DecodeBallot(SystemRow.HighestKey, change.Value);
        if (lossCount == 0)
        {
            _window = _window with { After = highest };
        }
        else if (lossCount > _closedLosses)
        {
            _window = _window with { UpTo = highest };
            _closedLosses = lossCount;
        }
    }

    /// <summary>Returns the period from the first loss to the last one. It has no end if no ballot follows the last one.</summary>
    public BallotWindow GetWindow(int lossCount) =>
        lossCount == _closedLosses && !_window.IsEmpty ? _window : _window with { UpTo = BallotWindow.All.UpTo };
}
