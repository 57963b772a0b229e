using Cairn.Cluster.Agreement;
using Cairn.Objects.Layout;
using Cairn.Objects.RestoredDrives;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Formation;

/// <summary>Decides from the reports of the nodes whether and how a cluster is re-formed. This class is pure.</summary>
/// <remarks>
/// Invariants: a drive is retired only if its node responds without it, and the remaining drives can rebuild it. A node
/// may be silent only if it cannot know an agreed layout that the survivors lack.
/// See: docs/design/formation.md.
/// </remarks>
internal sealed class ReformPlanner
{
    /// <summary>
    /// The epochs that are skipped if the lost voters were a majority by themselves. Without the survivors, they cannot
    /// finish a move, so they can have agreed on only a few layouts.
    /// </summary>
    private const int EpochGap = 1000;

    private const string Salvage =
        "Bring back more of the original drives. If there are none, copy what is left with 'cairn salvage'.";

    private const string DifferentCopies =
        "have run in different copies of this store. Stop the machines of the copy, and start the original ones. If an "
        + "original is gone, use empty drives instead, and keep the old ones for 'cairn salvage'.";

    private readonly AgreedDocument _document;
    private readonly StoreLayout _layout;
    private readonly Electorate _electorate;
    private readonly ReformNode[] _present;
    private readonly ReformNode[] _survivors;
    private readonly ReformNode[] _replacements;
    private readonly string[] _silent;
    private readonly bool[] _isWorking;
    private readonly Hearing _hearing;

    private ReformPlanner(AgreedDocument document, IReadOnlyList<ReformNode> nodes)
    {
        _document = document;
        _layout = LayoutFormation.Decode(document);
        _electorate = VotingPeers.ElectorateOf(_layout);
        string[] members =
            [.. _layout.Drives.Select(drive => drive.Node).Where(_layout.HasNode).Union(_electorate.Voters)];
        _present = [.. nodes.Where(node => members.Contains(node.Name) && !node.Drives.Any(_layout.IsRetired))];
        _survivors = [.. _present.Where(node => node.Vote is not null)];
        _replacements = [.. _present.Where(node => node.Vote is null)];
        _silent = [.. members.Except(NamesOf(_present))];
        _isWorking =
        [
            .. _layout.Drives.Select(drive => drive.Duty != LayoutDuty.Left
                && _present.Any(node => node.Name == drive.Node && node.Report.Working.Contains(drive.Id.Value))),
        ];
        _hearing = new Hearing(_layout.Drives, _present.SelectMany(node => node.History.Testimonies));
    }

    private bool IsLayoutCertain => _electorate.OverlapsEveryMajority(NamesOf(_survivors));

    /// <summary>Whether the drives that nothing speaks against are enough for the rebuild.</summary>
    private bool SeemsCurrent => !_hearing.HasAcceptedDrive && CanRead(drive => !_hearing.IsSuspected(drive));

    /// <summary>Whether enough drives have stayed open since their hearing, so they are not snapshots.</summary>
    private bool IsCurrent => !_hearing.HasAcceptedDrive && CanRead(_hearing.IsSound);

    /// <param name="nodes">The nodes that have responded.</param>
    /// <param name="asked">The names of all nodes that were asked.</param>
    public static ReformDecision Plan(IReadOnlyList<ReformNode> nodes, IEnumerable<string> asked)
    {
        AcceptorState[] votes =
            [.. nodes.Select(node => node.Vote).OfType<AcceptorState>().Where(vote => vote.Document.Version > 0)];
        if (votes.Length == 0)
        {
            string[] silent = [.. asked.Except(NamesOf(nodes))];
            ReformOutcome outcome = silent.Length > 0 ? ReformOutcome.NeedsNodes : ReformOutcome.TooFewDrives;
            return new(new ReformPlan(outcome, $"No responding node knows the store. {Salvage}") { Silent = silent });
        }

        if (votes.DistinctBy(vote => vote.Document.Deployment).Count() > 1)
        {
            return new(new ReformPlan(
                ReformOutcome.Failed, "The nodes have drives of different stores. Check which drives are mounted."));
        }

        foreach (ReformNode node in nodes)
        {
            if (nodes.FirstOrDefault(other => other.History.IsForeignTo(node.History)) is { } foreign)
            {
                return new(new ReformPlan(ReformOutcome.Failed, $"{node.Name} and {foreign.Name} {DifferentCopies}"));
            }
        }

        try
        {
            AcceptorState newest = VoteComparison.FindNewest(votes) ?? votes.MaxBy(vote => vote.Accepted)!;
            return new ReformPlanner(newest.Document, nodes).Decide();
        }
        catch (FormationException contradiction)
        {
            return new(new ReformPlan(ReformOutcome.Failed, contradiction.Message));
        }
    }

    private static string[] NamesOf(IEnumerable<ReformNode> nodes) => [.. nodes.Select(node => node.Name)];

    private ReformDecision Decide()
    {
        if (FindObstacle() is { } refusal)
        {
            return new ReformDecision(refusal);
        }

        StoreLayout replaced = _replacements.Aggregate(
            _layout, (layout, node) => LayoutFormation.TakePlaces(layout, node.Name, node.Drives));
        FormerDrive[] retired = [.. replaced.Former.Except(_layout.Former)];
        AgreedDocument document = _document;
        if (retired.Length > 0)
        {
            int step = IsLayoutCertain ? 1 : EpochGap;
            StoreLayout next = _layout.Reform(replaced.Drives, retired, _layout.Epoch + step);
            LayoutInvariants.CheckSuccessor(_layout, next);
            document = _document with { Version = _document.Version + step, Content = LayoutCodec.Encode(next) };
        }

        ReformPlan plan = Describe(ReformOutcome.Ready, "The cluster can be re-formed.") with
        {
            Retired = retired.ToDictionary(drive => drive.Id.ToString(), drive => _layout.Drives[drive.Index].Node),
            Certain = [.. DescribeCertain()],
            AtRisk = [.. DescribeRisks(), .. DescribeSnapshotRisks()],
            MayReviveData = !IsCurrent,
        };
        return new ReformDecision(plan) { Document = document, Survivors = _survivors, Replacements = _replacements };
    }

    private ReformPlan? FindObstacle()
    {
        if (_electorate.IsMajority(NamesOf(_survivors)))
        {
            return Describe(
                ReformOutcome.NotNeeded,
                "The voters have a majority, so there is nothing to re-form. Empty replacements join by themselves.");
        }

        if (Array.Find(_present, node => node.Drives.Any(_hearing.HasRival)) is { } rival)
        {
            return Describe(ReformOutcome.Failed, $"The drives of {rival.Name} and other drives {DifferentCopies}");
        }

        // A snapshot counts, because it can be accepted afterward. The plan names it as a risk.
        bool canRebuild = CanRead(_ => true);
        if (_silent.Length > 0 && !(canRebuild && IsLayoutCertain && _electorate.IsMajority(NamesOf(_present))))
        {
            return Describe(
                ReformOutcome.NeedsNodes,
                $"Too few nodes respond. Start {string.Join(", ", _silent)} with this release. If the drives of a node "
                + "are lost for good, start it under the same name with empty drives. Then run this command again.");
        }

        if (!canRebuild)
        {
            return Describe(
                ReformOutcome.TooFewDrives,
                $"The remaining drives cannot rebuild the lost ones under the code {_layout.Standard}. {Salvage}");
        }

        if (Array.Find(_present, node => node.Report.Epoch > _layout.Epoch) is { } ahead)
        {
            return Describe(
                ReformOutcome.Failed,
                $"{ahead.Name} uses a layout that it could not store. Make its drives writable without restarting it.");
        }

        return null;
    }

    private IEnumerable<string> DescribeCertain()
    {
        string survivors = IsCurrent ? "The survivors" : "Unless they were restored from snapshots, the survivors";
        if (SeemsCurrent && IsLayoutCertain)
        {
            yield return $"{survivors} know every agreed layout. The newest has epoch {_layout.Epoch}.";
        }

        if (SeemsCurrent)
        {
            string consequence = IsCurrent ? ", so no deleted object returns" : "";
            yield return $"{survivors} know of every acknowledged write and delete{consequence}.";
        }

        yield return $"Every partition keeps enough drives to rebuild the others under the code {_layout.Standard}.";
    }

    private IEnumerable<string> DescribeRisks()
    {
        if (!IsLayoutCertain)
        {
            yield return $"Layout changes after epoch {_layout.Epoch} are lost if only the lost voters knew of them.";
        }

        if (!Meets(MarginNeeds.ToReadAfterMissedWrites(_layout, StorageClasses.Standard)))
        {
            yield return "An object may have too few shards if a surviving drive missed its write, as can happen in "
                + "the last seconds before the loss.";
            foreach (LayoutDrive drive in _layout.Drives.Where((_, number) => _isWorking[number]))
            {
                if (_present.Max(node => node.Report.Missed.GetValueOrDefault(drive.Id.Value)) is > 0 and int count)
                {
                    yield return $"Drive {drive.Id} of {drive.Node} has not confirmed {count} or more writes.";
                }
            }
        }

        if (!Meets(MarginNeeds.ToReadAfterMissedWrites(_layout, StorageClasses.ReducedRedundancy)))
        {
            yield return $"Objects of the class {StorageClasses.ReducedRedundancy} may have too few shards.";
        }

        yield return "An object may have too few shards if one on a surviving drive is damaged.";
    }

    private IEnumerable<string> DescribeSnapshotRisks()
    {
        const string Consequence = "later writes and layout changes may be lost, and deleted objects may reappear.";
        foreach (LayoutDrive drive in _layout.Drives.Where(drive => _hearing.IsSuspected(drive.Id)))
        {
            yield return $"Drive {drive.Id} of {drive.Node} went back in time, as after a restore from a snapshot.";
        }

        if (_hearing.HasAcceptedDrive)
        {
            yield return $"A surviving drive was accepted in an older state, so {Consequence}";
        }
        else if (!SeemsCurrent)
        {
            yield return $"Too few drives are up to date, so {Consequence}";
        }
        else if (!IsCurrent)
        {
            yield return $"If the surviving drives were restored from snapshots, {Consequence}";
        }
    }

    private bool CanRead(Func<DriveId, bool> counts)
    {
        bool[] isCounted = [.. _layout.Drives.Select((drive, number) => _isWorking[number] && counts(drive.Id))];
        MarginNeed[] needs = MarginNeeds.ToRead(_layout, StorageClasses.Standard);
        return MarginCount.OfPresent(_layout).Compute(isCounted, needs) is not null;
    }

    private bool Meets(MarginNeed[] needs) => MarginCount.OfPresent(_layout).Compute(_isWorking, needs) is not null;

    private ReformPlan Describe(ReformOutcome outcome, string message) => new(outcome, message)
    {
        Survivors = NamesOf(_survivors),
        Replacements = NamesOf(_replacements),
        Silent = _silent,
    };
}
