using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Os;
using Cairn.Objects.Checks;
using Cairn.Objects.Formation;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Objects.Safety;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Remedies;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Drives;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Recovery;

/// <summary>An operator who knows nothing of the faults, and runs any command that the store advises.</summary>
/// <remarks>
/// The operator takes one remedy at a time, in any order. Some are taken twice, or after the store has withdrawn them.
/// </remarks>
internal sealed class SimOperator(SimCluster cluster, LedgerClient client, OutcomeCounts outcomes)
{
    private const int MaxListed = 100;

    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(30);

    private readonly World _world = cluster.World;
    private readonly SimRandom _random = SimRandom.Named(cluster.World.Seed, "operator");
    private readonly bool _resolvesLosses = SimRandom.Named(cluster.World.Seed, "losses").Chance(0.7);
    private Offer? _earlier;
    private int _commands;
    private bool _hasLosses;

    /// <summary>The store has said that it cannot be re-formed, and has named <c>cairn salvage</c>.</summary>
    public bool IsSentToSalvage { get; private set; }

    /// <summary>The versions in the list of losses, when the operator last read it.</summary>
    public IReadOnlyList<LedgerSlot> Lost { get; private set; } = [];

    /// <summary>Takes one of the remedies, and returns false if there is none.</summary>
    public async Task<bool> TryActAsync()
    {
        List<Offer> offers = await ReadOffersAsync();
        if (_earlier is not null)
        {
            offers.Add(_earlier);
        }

        if (offers.Count == 0)
        {
            return false;
        }

        _earlier = _random.Chance(0.2) ? _random.Pick(offers) : null;
        Offer offer = _random.Pick(offers);
        _world.Record("operator", "runs", offer.Remedy.CommandLine);
        offer.Slots.ForEach(slot => slot.MayRevive |= offer.Remedy.MayReviveData);
        string outcome = await TakeAsync(offer);
        _world.Record("operator", "sees", outcome);
        outcomes.Count(offer.Remedy.Command, outcome);
        return true;
    }

    /// <summary>Whether any node offers a remedy.</summary>
    public async Task<bool> HasAdviceAsync() => (await ReadOffersAsync()).Count > 0;

    /// <summary>Whether the store calls itself healthy, apart from its listed losses.</summary>
    /// <remarks>
    /// After rot, a check of all shards stands in for the scrub, which would take weeks. After a loss, it stands in for
    /// the verdict, which stays unhealthy. In all other cases, the verdict must be true by itself.
    /// </remarks>
    public async Task<bool> IsSatisfiedAsync(SimNode node, bool hasRot)
    {
        bool needsCheck = hasRot || _hasLosses;
        if (!IsCalm() || (needsCheck && !await TryCheckAsync()) || (await ReadOffersAsync()).Count > 0 || !IsCalm())
        {
            return false;
        }

        IReadOnlyList<LostVersion> losses = await ListLossesAsync(node);
        StoreSafety safety = await node.ReadSafetyAsync();
        _world.Record("operator", "sees", $"complete {safety.IsComplete}, healing {safety.IsHealing}, losses", losses.Count);
        if (losses.Count == 0)
        {
            return safety.IsComplete;
        }

        // A loss without a remedy is still being decided, and so is a pending value.
        return needsCheck
            && !safety.IsCatchingUp
            && losses.All(lost => lost.Remedy is not null || IsLeftToSalvage(lost, node))
            && cluster.Nodes.SelectMany(each => each.Bays).All(bay => bay.FindPending(TimeSpan.Zero).Count == 0 || HasLeft(bay, node));
    }

    // The store advises no command while drained drives may hold the missing shards.
    private static bool IsLeftToSalvage(LostVersion lost, SimNode node) => lost.AbsentDrives.Count > 0
        && lost.AbsentDrives.All(id => node.LastLayout!.Drives.Any(drive => drive.Id.ToString() == id && drive.Duty == LayoutDuty.Left));

    private async Task<bool> TryCheckAsync()
    {
        CheckRequest request = new() { Id = $"check {++_commands}", Verifies = true };
        _world.Record("operator", "runs", "cairn admin heal --verify");
        await Task.WhenAll(cluster.Nodes.Select(
            each => each.CallAsync(store => Task.FromResult(store.Healing.StartCheck(request)))));
        return await cluster.TryAwaitAsync(
            () => cluster.Nodes.All(each => each.Store?.Healing.GetCheck() is { IsRunning: false }), CheckTimeout);
    }

    private bool IsCalm() => cluster.Nodes.All(node => node.Layout is { IsChanging: false } && node.Bays.All(bay =>
        bay is { State: DriveState.Online, IsIndexDamaged: false, Drive.Marks.IsAccepted: false } || HasLeft(bay, node)));

    // A drive that has left the layout is of no concern to the store.
    private static bool HasLeft(DriveBay bay, SimNode node) =>
        node.LastLayout!.Drives.Any(drive => drive.Id == bay.Id && drive.Duty == LayoutDuty.Left);

    private async Task<List<Offer>> ReadOffersAsync()
    {
        List<Offer> offers = [];
        foreach (SimNode node in cluster.Nodes)
        {
            IEnumerable<Remedy?> remedies = node.Bays.Select(bay => bay.Remedy).Append(node.WaitingRemedy);
            offers.AddRange(remedies.OfType<Remedy>().Select(remedy => new Offer(remedy, node, client.Slots)));
        }

        if (cluster.Nodes.Where(node => node.IsUp).ToArray() is [_, ..] up)
        {
            SimNode node = _random.Pick(up);
            foreach (LostVersion lost in await ListLossesAsync(node))
            {
                if (_resolvesLosses && lost.Remedy is { } remedy)
                {
                    offers.Add(new Offer(remedy, node, FindSlots(lost)));
                }
            }
        }

        return offers;
    }

    /// <summary>Runs <c>cairn admin lost list</c>, and notes the versions that it names.</summary>
    private async Task<IReadOnlyList<LostVersion>> ListLossesAsync(SimNode node)
    {
        LostPage page = await node.CallAsync(store => store.Lost.ListAsync(null, MaxListed, default));
        _hasLosses = page.Versions.Count > 0;
        Lost = [.. page.Versions.SelectMany(FindSlots)];
        foreach (LedgerSlot slot in Lost.Where(slot => !slot.WasListedAsLost))
        {
            _world.Record("operator", "learns of the loss of", slot.ToString());
            slot.WasListedAsLost = true;
        }

        return page.Versions;
    }

    private List<LedgerSlot> FindSlots(LostVersion lost) =>
        client.Slots.FindAll(slot => slot.Key == lost.Key && (slot.Version is null || slot.Version == lost.Version));

    private async Task<string> TakeAsync(Offer offer)
    {
        Remedy remedy = offer.Remedy;
        SimNode node = remedy.Node is { } name ? cluster.Nodes[cluster.NumberOf(name)] : offer.Node;
        try
        {
            return remedy.Command switch
            {
                "drive accept" when remedy.NeedsStoppedNode => await AcceptAsync(node, remedy),
                ClusterReform.Command => await ReformAsync(node),
                DriveBay.ReplaceCommand => Describe(
                    await node.ReplaceDriveAsync(new DriveId(Guid.Parse(remedy.Arguments[0])))),
                "admin lost give-up" => Describe(await node.CallAsync(
                    store => store.Lost.GiveUpAsync(remedy.Arguments[0], isForced: false, default))),
                "admin lost revert" => Describe(await node.CallAsync(
                    store => store.Lost.RevertAsync(remedy.Arguments[0], isForced: false, default))),
                _ => throw _world.Fail($"The operator does not know how to run '{remedy.CommandLine}'."),
            };
        }
        catch (ProcessKilledException)
        {
            return "node is down";
        }
    }

    private async Task<string> AcceptAsync(SimNode node, Remedy remedy)
    {
        if (node.IsUp)
        {
            await node.StopAsync();
        }
        else
        {
            node.Kill(losesPower: false);
        }

        SimProcess command = new(_world, $"command {++_commands}");
        IEnumerable<SimDisk> disks = node.Disks.Where(disk => remedy.Arguments.Contains(disk.Name));
        try
        {
            await command.RunAsync(() => SimDriveSet.AcceptAsync(disks, command));
            return "done";
        }
        catch (DriveIoException failure) when (failure.Fault == DriveFault.Full)
        {
            return "disk is full";
        }
        finally
        {
            command.Kill();
            node.Start();
        }
    }

    private async Task<string> ReformAsync(SimNode node)
    {
        ReformPlan plan = await node.ReformAsync();
        IsSentToSalvage = plan.Outcome == ReformOutcome.TooFewDrives;
        return plan.Outcome.ToString();
    }

    private string Describe(string? refusal)
    {
        _world.Record("operator", "reads", refusal ?? "");
        return refusal is null ? "done" : "refused";
    }
}
