using Cairn.Cluster.Questions;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Safety;

/// <summary>Computes the safety of a store from the views of its nodes.</summary>
/// <remarks>
/// Purpose: health is computed from what is known to work, so a problem that nobody has anticipated cannot pass for health.
/// Invariants: the result depends only on the layout and the views, not on the node that computes it. No margin is too large.
/// Steps: (1) combine each view with what the owners of the drives report; (2) count the quorums and margins of each view, and
/// keep the worst; (3) bound the margin of reads by the drives that hold the data.
/// See: docs/design/safety.md.
/// </remarks>
internal sealed class SafetyModel
{
    private readonly StorePlacement _placement;
    private readonly StoreLayout _layout;
    private readonly NodeAnswers<NodeView> _answers;
    private readonly DriveConditions _drives;
    private readonly MarginCount _margins;
    private readonly Dictionary<string, NodeView> _views;
    private readonly string[] _ids;
    private readonly string[] _stalled;
    private readonly string[] _unreported;

    private SafetyModel(StorePlacement placement, NodeAnswers<NodeView> answers, StoreSpace space)
    {
        _placement = placement;
        _layout = placement.Layout;
        _answers = answers;
        _drives = new DriveConditions { Space = space };
        _margins = MarginCount.OfPresent(_layout, _drives.NumberDisks(_layout));
        _views = answers.Given.ToDictionary(given => given.Node, given => given.Answer);
        _ids = [.. _layout.Drives.Select(drive => drive.Id.ToString())];
        _stalled =
        [
            .. answers.Given.SelectMany(given => given.Answer.Stalled)
                .Intersect(_ids.Where((_, number) => _layout.Drives[number].Duty != LayoutDuty.Left)),
        ];
        _unreported =
        [
            .. _layout.Drives
                .Where(drive => drive.Duty != LayoutDuty.Left && !_views.ContainsKey(drive.Node))
                .Select(drive => drive.Node)
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];
    }

    private bool HasDamage => _answers.Given.Any(given => given.Answer.HasDamage);

    private bool HasAbandonedWrites => _answers.Given.Any(given => given.Answer.HasAbandonedWrites);

    /// <param name="placement">The partitions.</param>
    /// <param name="answers">The views. There must be at least one.</param>
    /// <param name="space">The locations that the drives have reported.</param>
    public static StoreSafety Compute(StorePlacement placement, NodeAnswers<NodeView> answers, StoreSpace space)
    {
        StoreSafety safety = new SafetyModel(placement, answers, space).Compute();
        bool sharesDisks = safety.Drives.FindSharedDisks(placement.Layout).Any();
        StoreSafety byShard = sharesDisks ? new SafetyModel(placement, answers, new StoreSpace()).Compute() : safety;
        return safety with { SpareShards = byShard.Reads?.Drives ?? 0 };
    }

    private StoreSafety Compute()
    {
        List<DriveView[]> distinct = [];
        foreach ((_, NodeView view) in _answers.Given)
        {
            DriveView[] drives = [.. _ids.Select((_, number) => Combine(view, number))];
            if (!distinct.Exists(known => known.AsSpan().SequenceEqual(drives)))
            {
                distinct.Add(drives);
            }
        }

        bool isCatchingUp = Enumerable.Range(0, _ids.Length).Any(IsBeingHealed);
        return distinct.Select(Compute).Aggregate(KeepWorst) with
        {
            Unreported = _unreported,
            Stalled = _stalled,
            IsHealing = HasDamage || HasAbandonedWrites || isCatchingUp,
            SpareVoters = VoterMargin.Compute(_layout, _views.ContainsKey, CanStoreVote)?.Nodes,
            IsCatchingUp = isCatchingUp,
            Drives = _drives with
            {
                Unavailable = FindDrives(number => !IsConfirmed(number) || distinct.Any(view => !view[number].Votes)),
                Full = FindDrives(number => distinct.Any(view => view[number].IsFull)),
            },
            BrokenLinks = [.. FindBrokenLinks().Distinct()],
        };
    }

    private bool CanStoreVote(int number) =>
        IsConfirmed(number) && GetOwnersView(number) is not { Responds: false, IsFull: false };

    private HashSet<DriveId> FindDrives(Func<int, bool> matches) =>
    [
        .. _layout.Drives.Where((drive, number) => drive.Duty != LayoutDuty.Left && matches(number))
            .Select(drive => drive.Id),
    ];

    // (1) The owner of a drive knows its state first. Any node may be the only one to know of a write that the drive missed.
    private DriveView Combine(NodeView observer, int number)
    {
        string id = _ids[number];
        DriveView seen = observer.Drives.GetValueOrDefault(id);
        DriveView owned = GetOwnersView(number) ?? seen;
        bool isStalled = _stalled.Contains(id);
        bool isFull = (seen.Responds || seen.IsFull) && owned.IsFull && !isStalled;

        // A drive that is being rebuilt stores new writes, but other nodes do not count it toward their quorum.
        bool votes = seen.Votes && owned.Votes;
        return new DriveView(Responds: votes && !isStalled, votes, isFull)
        {
            IsComplete = _answers.Given.All(given => given.Answer.Drives.GetValueOrDefault(id).IsComplete),
        };
    }

    private DriveView? GetOwnersView(int number) =>
        _views.GetValueOrDefault(_layout.Drives[number].Node)?.Drives.GetValueOrDefault(_ids[number]);

    // (2) A failure is reported only if a node has seen it, but a margin counts only the drives that are confirmed to work.
    private StoreSafety Compute(DriveView[] seen)
    {
        DriveView[] sure = [.. seen.Select((drive, number) => IsConfirmed(number) ? drive : default)];
        bool[] responds = [.. sure.Select(drive => drive.Responds)];
        Margin? writes = ComputeWrites(sure, StorageClasses.Standard);
        Margin? reads = ComputeReads(sure, StorageClasses.Standard);
        bool isEveryDriveHealthy = sure
            .Where((_, number) => _layout.Drives[number].Duty != LayoutDuty.Left)
            .All(drive => drive is { Votes: true, IsFull: false, IsComplete: true });
        return new StoreSafety
        {
            Layout = _layout,
            Quorum = QuorumCount.Of(_placement, seen) with { AtRisk = QuorumCount.Of(_placement, sure).AtRisk },
            Reads = reads,
            ReducedReads = ComputeReads(sure, StorageClasses.ReducedRedundancy),
            Writes = writes,
            ReducedWrites = ComputeWrites(sure, StorageClasses.ReducedRedundancy),
            Deletes =
                Margin.Min(ComputeReadsOfWriters(sure), _margins.Compute(responds, MarginNeeds.ToDelete(_layout))),
            Zones = [.. MarginOfZone.FindZones(_layout).Select(zone => LoseZone(sure, zone, reads, writes))],
            IsComplete = isEveryDriveHealthy && !HasDamage && !HasAbandonedWrites,
        };
    }

    // A margin of one zone holds for every zone, which saves the count in a store with many zones.
    private MarginOfZone LoseZone(DriveView[] drives, string zone, Margin? reads, Margin? writes)
    {
        DriveView[] rest = [.. drives.Select((drive, number) => _layout.Drives[number].Zone == zone ? default : drive)];
        return new MarginOfZone(
            zone,
            ReadsSurvive: reads?.Zones > 0 || ComputeReads(rest, StorageClasses.Standard) is not null,
            WritesSurvive: writes?.Zones > 0 || ComputeWrites(rest, StorageClasses.Standard) is not null);
    }

    private Margin? ComputeWrites(DriveView[] drives, string storageClass)
    {
        bool[] hasSpace = [.. drives.Select(drive => drive is { Responds: true, IsFull: false })];
        return Margin.Min(
            ComputeReadsOfWriters(drives), _margins.Compute(hasSpace, MarginNeeds.ToWrite(_layout, storageClass)));
    }

    // Every write also reads: the record of its bucket, and often the previous version.
    private Margin? ComputeReadsOfWriters(DriveView[] drives) =>
        _margins.Compute(
            [.. drives.Select(drive => drive.Votes)], MarginNeeds.ToRead(_layout, StorageClasses.Standard));

    // (3)
    private Margin? ComputeReads(DriveView[] drives, string storageClass)
    {
        // The repair queue does not know how many shards of an object are damaged.
        if (HasDamage)
        {
            return null;
        }

        // Every acknowledged write is on a write quorum, whichever drives have missed it.
        bool[] votes = [.. drives.Select(drive => drive.Votes)];
        Margin? byQuorum = _margins.Compute(votes, MarginNeeds.ToReadAfterMissedWrites(_layout, storageClass));
        if (HasAbandonedWrites)
        {
            return Margin.Min(byQuorum, ComputeWrites(drives, StorageClasses.Standard));
        }

        // A node that serves requests without reporting may know of missed writes that no other node knows of.
        bool isAllKnown = !_ids.Where((_, number) => GetOwnersView(number) is null)
            .Any(id => _answers.Given.Any(given => given.Answer.Drives.GetValueOrDefault(id).Responds));
        bool[] isComplete = [.. drives.Select(drive => isAllKnown && drive is { Votes: true, IsComplete: true })];
        return Margin.Max(byQuorum, _margins.Compute(isComplete, MarginNeeds.ToRead(_layout, storageClass)));
    }

    private bool IsBeingHealed(int number) =>
        _answers.Given.Any(given => given.Answer.Drives.GetValueOrDefault(_ids[number]) is { Responds: true, IsComplete: false });

    private bool IsConfirmed(int number) =>
        !_stalled.Contains(_ids[number]) && !_unreported.Contains(_layout.Drives[number].Node);

    private IEnumerable<(string From, string To)> FindBrokenLinks() =>
        from given in _answers.Given
        from number in Enumerable.Range(0, _ids.Length)
        where GetOwnersView(number) is { Responds: true } && !_stalled.Contains(_ids[number])
        where given.Answer.Drives.GetValueOrDefault(_ids[number]) is { Responds: false, IsFull: false }
        select (given.Node, _layout.Drives[number].Node);

    private static StoreSafety KeepWorst(StoreSafety left, StoreSafety right)
    {
        QuorumStatus[] quorums = [left.Quorum, right.Quorum];
        return left with
        {
            Quorum = quorums.MaxBy(quorum => (quorum.Unreadable, quorum.Unwritable, quorum.AtRisk, quorum.AbsentDrives))!,
            Reads = Margin.Min(left.Reads, right.Reads),
            ReducedReads = Margin.Min(left.ReducedReads, right.ReducedReads),
            Writes = Margin.Min(left.Writes, right.Writes),
            ReducedWrites = Margin.Min(left.ReducedWrites, right.ReducedWrites),
            Deletes = Margin.Min(left.Deletes, right.Deletes),
            Zones =
            [
                .. left.Zones.Zip(right.Zones, (one, other) => new MarginOfZone(
                    one.Zone, one.ReadsSurvive && other.ReadsSurvive, one.WritesSurvive && other.WritesSurvive)),
            ],
            IsComplete = left.IsComplete && right.IsComplete,
        };
    }
}
