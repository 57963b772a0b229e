using Cairn.Cluster.Transport;
using Cairn.Objects.Engine;
using Cairn.Objects.Layout;
using Cairn.Objects.Rebalance;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Remedies;

namespace Cairn.Objects.Formation;

/// <summary>What an administrator sees of the layout, and how it is changed.</summary>
/// <remarks>
/// A plan changes nothing; what is applied is planned anew from the agreed layout, and is refused when that is another one
/// than the administrator has seen. Everything after it is the movers' work, on whichever node.
/// Concurrency: any caller on any node; the agreement decides between two.
/// </remarks>
/// <param name="register">The layout.</param>
/// <param name="candidates">Who has introduced itself to this node.</param>
public sealed class LayoutAdministration(ILayoutRegister register, Candidates candidates)
{
    /// <summary>Steps of movers may come in between.</summary>
    private const int MostAttempts = 5;

    private static readonly LayoutAnswer NoMajority = new(
        LayoutOutcome.NoMajority, Problem: "Too few nodes are responding to agree on the layout. Start the nodes that are offline.");

    /// <summary>The parities that this node's settings name. They count as an administrator's choice.</summary>
    public (int? Standard, int? Reduced) ParitySettings { get; init; }

    /// <summary>Whether the erasure code of a layout stays when the store grows.</summary>
    public bool IsCodeFixed(StoreLayout layout) => !AutomaticCode.IsAutomatic(layout, ParitySettings.Standard);

    /// <returns>Null without a majority.</returns>
    public async ValueTask<LayoutState?> GetAsync(CancellationToken cancellationToken)
    {
        if (await register.ReadAsync(cancellationToken) is not { } layout)
        {
            return null;
        }

        ushort[] ahead = layout.TableAhead();
        ushort[] target = layout.Progress.Target.IsEmpty ? ahead : [.. layout.Progress.Target.Span];
        ushort[] present = [.. layout.Table.Span];
        return new LayoutState
        {
            Layout = layout,
            Voters = layout.Voters,
            IsCodeFixed = IsCodeFixed(layout),
            IsStopped = layout.Progress.IsStopped,
            Waiting = ahead.Zip(target).Count(pair => pair.First != pair.Second),
            UnderWay = layout.Progress.Joints.Count,
            ToDrop = layout.Progress.Leftovers.Count,
            Shares =
            [
                .. Enumerable.Range(0, layout.Drives.Count).Select(number => (
                    present.Count(drive => drive == number), target.Count(drive => drive == number))),
            ],
            Standings = await register.AskAsync(cancellationToken),
            Candidates = WaitingFor(layout),
        };
    }

    /// <summary>What a change would move where. Changes nothing.</summary>
    public async ValueTask<LayoutAnswer> PlanAsync(LayoutWish wish, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(wish);
        if (await register.ReadAsync(cancellationToken) is not { } layout)
        {
            return NoMajority;
        }

        return await PlanAsync(layout, wish, cancellationToken);
    }

    /// <param name="wish">What is to be different.</param>
    /// <param name="seen">The epoch that the administrator has seen; null: whichever it is.</param>
    /// <param name="cancellationToken">It may be applied or not.</param>
    public async ValueTask<LayoutAnswer> ApplyAsync(LayoutWish wish, long? seen, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(wish);
        return await RepeatAsync(() => TryApplyAsync(wish, seen, cancellationToken), seen is null ? MostAttempts : 0);
    }

    private static async ValueTask<LayoutAnswer> RepeatAsync(Func<ValueTask<LayoutAnswer>> attempt, int mostRepetitions)
    {
        LayoutAnswer answer = await attempt();
        for (int again = 0; again < mostRepetitions && answer.Outcome == LayoutOutcome.Outdated; again++)
        {
            answer = await attempt();
        }

        return answer;
    }

    private async ValueTask<LayoutAnswer> TryApplyAsync(LayoutWish wish, long? seen, CancellationToken cancellationToken)
    {
        if (await register.ReadAsync(cancellationToken) is not { } layout)
        {
            return NoMajority;
        }

        if (seen is { } epoch && epoch != layout.Epoch)
        {
            return Outdated(layout);
        }

        LayoutAnswer planned = await PlanAsync(layout, wish, cancellationToken);
        return planned.Outcome == LayoutOutcome.Done
            ? await ChangeAsync(layout, planned.Plan!.Layout, planned, cancellationToken)
            : planned;
    }

    /// <summary>Begins no more moves, or goes on with them. What is under way is ended in any case.</summary>
    public ValueTask<LayoutAnswer> StopAsync(bool isStopped, CancellationToken cancellationToken) =>
        RepeatAsync(() => TryStopAsync(isStopped, cancellationToken), MostAttempts);

    private async ValueTask<LayoutAnswer> TryStopAsync(bool isStopped, CancellationToken cancellationToken)
    {
        if (await register.ReadAsync(cancellationToken) is not { } layout)
        {
            return NoMajority;
        }

        LayoutAnswer done = new(LayoutOutcome.Done);
        return layout.Progress.IsStopped == isStopped
            ? done
            : await ChangeAsync(layout, LayoutSteps.Stop(layout, isStopped), done, cancellationToken);
    }

    private static LayoutAnswer Outdated(StoreLayout layout) => new(
        LayoutOutcome.Outdated, Problem: $"The layout has since changed to epoch {layout.Epoch}. Review it and try again.");

    private async ValueTask<LayoutAnswer> ChangeAsync(
        StoreLayout present, StoreLayout next, LayoutAnswer done, CancellationToken cancellationToken)
    {
        if (await register.TryChangeAsync(present, next, cancellationToken))
        {
            return done;
        }

        return await register.ReadAsync(cancellationToken) is { } found ? Outdated(found) : NoMajority;
    }

    // With those of their drives that the store does not have: all of a new node, or some of one that is part of it.
    private IReadOnlyList<NodeDescription> WaitingFor(StoreLayout layout) =>
    [
        .. candidates.Present()
            .Select(node => node with { Drives = [.. node.Drives.Where(drive => !layout.HasHad(drive))] })
            .Where(node => node.Drives.Count > 0),
    ];

    private async ValueTask<LayoutAnswer> PlanAsync(
        StoreLayout layout, LayoutWish wish, CancellationToken cancellationToken)
    {
        string? unused = FindUnusedReplacement(layout, wish);
        try
        {
            NodeDescription[] added = FindAdded(layout, wish);
            string? obstacle = null;
            if (wish.Code is not null || wish.KeepsCode || added.Length > 0)
            {
                obstacle = await FindNodeObstacleAsync(layout, cancellationToken);
            }

            CodePlanner planner = new(layout, ChangeOf(layout, wish, added))
            {
                NodeObstacle = obstacle,
                HasFailedDrive = wish.HasFailedDrive,
                Space = wish.Space is { } space ? AddSizes(space, added) : null,
                ParitySettings = ParitySettings,
            };
            LayoutPlan plan = planner.Plan(wish.Code, wish.KeepsCode);
            return new LayoutAnswer(LayoutOutcome.Done, plan with { UnusedReplacement = unused });
        }
        catch (ArgumentException contradiction)
        {
            return new LayoutAnswer(LayoutOutcome.Refused, Problem: $"{contradiction.Message} {unused}".TrimEnd());
        }
    }

    private string? FindUnusedReplacement(StoreLayout layout, LayoutWish wish)
    {
        string[] waiting = [.. WaitingFor(layout).Select(node => node.Name).Except(wish.Added)];
        if (wish.Drained.Count == 0 || waiting.Length == 0)
        {
            return null;
        }

        Remedy replace = new(
            "admin layout apply",
            [
                .. wish.Added.Concat(waiting).SelectMany(node => new[] { "--add", node }),
                .. wish.Drained.SelectMany(name => new[] { "--drain", name }),
            ]);
        return $"New drives of {string.Join(", ", waiting)} are waiting to join, but this change does not add them. "
            + $"They can take over the data of the drained drives. {replace.Describe()}";
    }

    private async ValueTask<string?> FindNodeObstacleAsync(StoreLayout layout, CancellationToken cancellationToken)
    {
        IReadOnlyList<NodeStanding> standings = await register.AskAsync(cancellationToken);
        string? obstacle = VersionRequirement.FindObstacle(layout, standings, ProtocolRange.WithCodeChanges);
        return obstacle is null ? null : $"Every node must support a change of the erasure code, but {obstacle}";
    }

    private NodeDescription[] FindAdded(StoreLayout layout, LayoutWish wish)
    {
        IReadOnlyList<NodeDescription> waiting = WaitingFor(layout);
        if (wish.IsEmpty)
        {
            return [.. waiting];
        }

        return
        [
            .. wish.Added.Distinct().Select(name => waiting.FirstOrDefault(candidate => candidate.Name == name)
                ?? throw new ArgumentException($"No node named {name} is waiting to be added.")),
        ];
    }

    private static LayoutChange ChangeOf(StoreLayout layout, LayoutWish wish, NodeDescription[] added)
    {
        return new LayoutChange
        {
            Added =
            [
                .. added.SelectMany(node => node.Drives.Select(
                    drive => new LayoutDrive(drive, node.Name, ZoneOf(layout, node)))),
            ],
            Drained = [.. wish.Drained.SelectMany(name => DrivesOf(layout, name))],
            Kept = [.. wish.Kept.SelectMany(name => DrivesOf(layout, name))],
            Weights = wish.Weights.SelectMany(pair => DrivesOf(layout, pair.Key).Select(drive => (drive, pair.Value)))
                .ToDictionary(pair => pair.drive, pair => pair.Value),
            Zones = wish.Zones,
        };
    }

    // The zones that the administrator names are applied afterward, and take precedence.
    private static string ZoneOf(StoreLayout layout, NodeDescription node) =>
        layout.HasNode(node.Name) || node.Zone.Length == 0 ? layout.ZoneOf(node.Name) : node.Zone;

    private static StoreSpace AddSizes(StoreSpace space, NodeDescription[] added)
    {
        Dictionary<DriveId, DriveSpace> drives = new(space.Drives);
        foreach (NodeDescription node in added)
        {
            foreach (DriveId drive in node.Drives.Where(node.Usages.ContainsKey))
            {
                drives[drive] = DriveSpace.Of(node.Usages[drive]);
            }
        }

        return space with { Drives = drives };
    }

    private static DriveId[] DrivesOf(StoreLayout layout, string name)
    {
        DriveId[] named =
        [
            .. layout.Drives
                .Where(drive => drive.Duty != LayoutDuty.Left && (drive.Node == name || drive.Id.ToString() == name))
                .Select(drive => drive.Id),
        ];
        return named.Length > 0
            ? named
            : throw new ArgumentException($"The store has no node or drive named {name}.");
    }
}
