using Cairn.Drives.Losses;
using Cairn.Drives.Records;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>What the drives of a partition prove about some keys, although several of them have lost changes.</summary>
/// <remarks>
/// Terms: a drive is blind at a ballot if it may have lost the change with that ballot. Drives can have lost the same
/// change only if they are blind at a common ballot.
/// Concurrency: the class is pure and immutable.
/// See: docs/design/lost-ranges.md.
/// </remarks>
/// <param name="quorums">The quorums of the partition.</param>
/// <param name="reports">What each position may have lost of these keys.</param>
/// <param name="behind">The positions that have missed a write of these keys, according to a journal.</param>
internal sealed class LossEvidence(Quorums quorums, IReadOnlyList<LossReport> reports, PositionSet behind)
{
    private static readonly ulong MinDeleteTicks = Ballot.At(DateTimeOffset.UnixEpoch + TombstoneQueue.MinWait).Clock;

    private readonly PositionSet _all = PositionSet.First(reports.Count);

    /// <summary>Whether every acknowledged change has left a trace on some drive.</summary>
    /// <remarks>
    /// A read quorum of sighted drives holds the change. A single one holds it or has missed it, and a missed write is in
    /// the rows and journals of a write quorum of the others. A journal also counts in a gap that a later write ends,
    /// because a drive that was absent has either caught up, or has missed that write too.
    /// </remarks>
    public bool IsComplete => ListTurningPoints(Ballot.Zero).All(ballot =>
    {
        PositionSet sighted = _all - FindBlind(ballot);
        PositionSet journals = Find(report => !report.Journal.Contains(ballot) || report.Journal.UpTo < BallotWindow.All.UpTo);

        // A position that a change of the code has added holds only what has been copied to it so far.
        return quorums.CanRead(sighted) || (!((sighted - behind) & quorums.Established).IsEmpty && quorums.CanRead(sighted | journals));
    });

    /// <summary>Decides what has become of a value that no drive shows as committed.</summary>
    /// <param name="ballot">The ballot of the value.</param>
    /// <param name="holders">The positions that show the value.</param>
    /// <param name="purgers">The positions whose state fits a later delete or overwrite of the value.</param>
    public ValueFate Judge(Ballot ballot, PositionSet holders, PositionSet purgers)
    {
        if (quorums.CanRead(Find(report => report.Rows.IsEmpty || report.Rows.UpTo < ballot) - holders))
        {
            return ValueFate.Obsolete;
        }

        // A tombstone is purged only after all drives have committed it, so each of the others must have lost it.
        if (!MayShareLoss(_all - purgers, above: ballot))
        {
            return ValueFate.MayBeCurrent;
        }

        if (!MayShareLoss(purgers - behind, above: Ballot.Zero))
        {
            return ValueFate.Obsolete;
        }

        // Only a tie depends on the clocks. The gaps must explain the value's absence, and be too short to hide its delete.
        bool isWriteLost = (purgers - FindBlind(ballot)).IsEmpty && !MayShareLoss(_all - purgers, above: ballot, MinDeleteTicks);
        return isWriteLost ? ValueFate.MayBeCurrent : ValueFate.Unknown;
    }

    private bool MayShareLoss(PositionSet drives, Ballot above, ulong minTicks = 0) => ListTurningPoints(above).Any(ballot =>
        (drives - Find(report => report.Rows.Contains(ballot) && report.Rows.UpTo.Clock - ballot.Clock >= minTicks)).IsEmpty);

    // Drives become blind only where a period begins, so these ballots stand for all others.
    private IEnumerable<Ballot> ListTurningPoints(Ballot above) => reports
        .SelectMany(report => (Ballot[])[report.Rows.After, report.Journal.After])
        .Where(start => start > above)
        .Append(above)
        .Select(start => start.Next);

    private PositionSet FindBlind(Ballot ballot) => Find(report => report.Rows.Contains(ballot));

    private PositionSet Find(Func<LossReport, bool> applies)
    {
        PositionSet found = default;
        foreach (int position in _all)
        {
            found = applies(reports[position]) ? found.With(position) : found;
        }

        return found;
    }
}
