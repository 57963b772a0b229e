using Cairn.Cluster.Agreement;
using Cairn.Cluster.Topology;
using Cairn.Objects.Formation;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Formation;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>A node that formed its store with plain paths is started with the URLs of four nodes.</summary>
/// <remarks>These tests check the agreement on the layout. They store no objects.</remarks>
[Trait("suite", "sim")]
public sealed class SingleNodeGrowthTests
{
    private const int Nodes = 4;

    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(30);

    [Fact]
    public void Store_survives_and_no_other_is_formed_whatever_the_order_the_names_and_the_crashes() =>
        Run(seeds: 30, async (world, formation) =>
        {
            int old = world.Random.Next(Nodes);
            formation.Describe(old, formation.Descriptions[old] with { Zone = "rack1" });
            StoreLayout single = await StoreAloneAsync(formation, old);
            using CancellationTokenSource end = new();
            Task<StoreLayout?>[] starts =
                [.. Enumerable.Range(0, Nodes).Select(node => RestartAsync(world, formation, node, end.Token))];
            StoreLayout renamed = (await starts[old])!;
            await world.DelayAsync(LongWait);
            end.Cancel();
            Assert.Single(await Task.WhenAll(starts), layout => layout is not null);

            string name = formation.Descriptions[old].Name;
            Assert.Equal(single.Drives.Select(drive => drive with { Node = name, Zone = "rack1" }), renamed.Drives);
            Assert.Equal(single.Table.ToArray(), renamed.Table.ToArray());
            Assert.Equal([name], renamed.Voters);
            foreach (int node in Enumerable.Range(0, Nodes).Where(node => node != old))
            {
                Assert.Null(await formation.AcceptorOf(node).GetStateAsync(CancellationToken.None));
            }
        });

    [Fact]
    public void One_change_adds_the_waiting_nodes() => Run(seeds: 10, async (world, formation) =>
    {
        formation.Heal();
        int old = world.Random.Next(Nodes);
        await StoreAloneAsync(formation, old);
        Task<StoreLayout?>[] starts =
            [.. Enumerable.Range(0, Nodes).Select(node => formation.StartAsync(node, CancellationToken.None))];
        await starts[old];
        await world.DelayAsync(LongWait);
        LayoutAdministration administration = formation.AdministrationOf(old);
        Assert.Equal(Nodes - 1, (await administration.GetAsync(CancellationToken.None))!.Candidates.Count);

        // The simulated nodes report no versions, which a change of the code would need.
        StoreLayout present = (await formation.Registers[old].ReadAsync(CancellationToken.None))!;
        LayoutChange change = new()
        {
            Added =
            [
                .. formation.Descriptions.Where(node => !present.HasNode(node.Name))
                    .SelectMany(node => node.Drives.Select(drive => new LayoutDrive(drive, node.Name))),
            ],
        };
        StoreLayout next = ChangePlanner.Plan(present, change).Layout;
        Assert.True(await formation.Registers[old].TryChangeAsync(present, next, CancellationToken.None));
        Assert.Equal(Nodes - 1, (await Task.WhenAll(starts)).Count(layout => layout!.Epoch == next.Epoch));
    });

    [Fact]
    public void Node_keeps_its_name_until_all_nodes_respond() => Run(seeds: 5, async (world, formation) =>
    {
        await StoreAloneAsync(formation, node: 1);
        using CancellationTokenSource stop = new(LongWait, world.Root.Time);
        Assert.All(await Task.WhenAll(Enumerable.Range(0, 3).Select(node => formation.StartAsync(node, stop.Token))), Assert.Null);
        Assert.Contains(formation.Waits, wait => wait.StartsWith("node4:9000 to turn", StringComparison.Ordinal));
        Assert.Equal(1, (await formation.AcceptorOf(1).GetStateAsync(CancellationToken.None))!.Document.Version);
    });

    [Theory]
    [InlineData(true, "have copies of the same drives")]
    [InlineData(false, "stores cannot be merged")]
    public void Two_single_nodes_never_both_enter_a_cluster(bool areCopies, string reason) =>
        Run(seeds: 20, async (world, formation) =>
        {
            IReadOnlyList<DriveId> drives = formation.Descriptions[areCopies ? 1 : 2].Drives;
            formation.Describe(2, formation.Descriptions[2] with { Drives = drives });
            await StoreAloneAsync(formation, node: 1);
            await StoreAloneAsync(formation, node: 2);
            using CancellationTokenSource stop = new(LongWait, world.Root.Time);
            Exception?[] failures = await Task.WhenAll(Enumerable.Range(0, Nodes).Select(
                async node => await Record.ExceptionAsync(async () => Assert.Null(await formation.StartAsync(node, stop.Token)))));
            Assert.Contains(failures, failure => failure is not null);
            Assert.All(failures.OfType<Exception>(), failure => Assert.Contains(reason, failure.Message, StringComparison.Ordinal));
        });

    [Fact]
    public void Copy_from_before_the_growth_is_told_that_it_is_the_outdated_one() => Run(seeds: 1, async (_, formation) =>
    {
        formation.Heal();
        await Task.WhenAll(Enumerable.Range(0, Nodes).Select(node => formation.StartAsync(node, CancellationToken.None)));
        DeploymentId store = (await formation.AcceptorOf(0).GetStateAsync(CancellationToken.None))!.Document.Deployment;
        formation.ReplaceNode(1);
        await StoreAloneAsync(formation, node: 1, store);
        FormationException refused = await Assert.ThrowsAsync<FormationException>(
            () => formation.StartAsync(1, CancellationToken.None));
        Assert.Contains("The drives of node2:9000 are an outdated copy", refused.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void First_layout_has_the_zones_of_the_nodes() => Run(seeds: 5, async (world, formation) =>
    {
        for (int node = 0; node < Nodes; node++)
        {
            formation.Describe(node, formation.Descriptions[node] with { Zone = $"zone{node % 3}" });
        }

        StoreLayout?[] layouts = await Task.WhenAll(
            Enumerable.Range(0, Nodes).Select(node => RestartAsync(world, formation, node, CancellationToken.None)));
        Assert.All(formation.Descriptions, node => Assert.Equal(node.Zone, layouts[0]!.ZoneOf(node.Name)));
    });

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void Parity_settings_may_differ_between_nodes_once_the_code_has_changed(int codeEpoch, bool starts) =>
        Run(seeds: 1, async (_, formation) =>
        {
            formation.Heal();
            await Task.WhenAll(Enumerable.Range(0, Nodes).Select(node => formation.StartAsync(node, CancellationToken.None)));
            StoreLayout first = (await formation.Registers[0].ReadAsync(CancellationToken.None))!;
            StoreLayout next = first.Next(first.Drives, [.. first.Table.Span], first.Progress with { CodeEpoch = codeEpoch });
            Assert.True(await formation.Registers[0].TryChangeAsync(first, next, CancellationToken.None));
            ClusterArguments arguments = new(
                formation.Descriptions[2].Arguments.Endpoints, [new("CAIRN_STORAGE_CLASS_STANDARD", "EC:1")]);
            formation.Describe(2, formation.Descriptions[2] with { Arguments = arguments });
            Exception? failure = await Record.ExceptionAsync(() => formation.StartAsync(2, CancellationToken.None));
            Assert.Equal(starts ? null : typeof(FormationException), failure?.GetType());
        });

    private static async Task<StoreLayout> StoreAloneAsync(SimFormation formation, int node, DeploymentId? store = null)
    {
        StoreLayout layout = LayoutPlanner.PlanFirst(
            [.. formation.Descriptions[node].Drives.Select(drive => new LayoutDrive(drive, TopologyNode.NameWithoutHost))]);
        Ballot ballot = Ballot.At(DateTimeOffset.UnixEpoch + TimeSpan.FromDays(1));
        AgreedDocument document = new(store ?? new DeploymentId(layout.Drives[0].Id.Value), 1, LayoutCodec.Encode(layout));
        AgreementAcceptor acceptor = formation.AcceptorOf(node);
        while (await acceptor.GetStateAsync(CancellationToken.None) is null)
        {
            // The simulated drives fail now and then.
            await Record.ExceptionAsync(
                async () => await acceptor.EnterAsync(new AcceptorState(ballot, ballot, document), CancellationToken.None));
        }

        return layout;
    }

    /// <returns>The layout with which the node has started, or null if it was still waiting at the end.</returns>
    private static async Task<StoreLayout?> RestartAsync(World world, SimFormation formation, int node, CancellationToken end)
    {
        StoreLayout? layout = null;
        while (layout is null && !end.IsCancellationRequested)
        {
            await world.DelayAsync(world.Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(3)));
            using CancellationTokenSource crash = new(world.Random.Between(TimeSpan.Zero, LongWait), world.Root.Time);
            layout = await formation.StartAsync(node, crash.Token);
        }

        return layout;
    }

    private static void Run(ulong seeds, Func<World, SimFormation, Task> test) =>
        Sweep.PassInOrder(seeds, seed =>
        {
            World world = new(seed);
            world.Run(() => test(world, new SimFormation(world, Nodes, drivesPerNode: 2)));
        });
}
