using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cairn.Cluster.Transport;
using Cairn.Objects.Changes;
using Cairn.Objects.Events;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Jobs;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>Four nodes deliver three rounds of writes to a slow event target. Replication uses the same queue and dispatcher.</summary>
[Trait("suite", "gate")]
public sealed class SharedDeliveryTests
{
    private const string Bucket = "bucket";
    private const string Target = "test:memory";
    private const int Keys = 12;
    private const int Rounds = 3;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    [Fact]
    public void All_nodes_send_and_each_event_arrives_once_and_in_the_order_of_its_key() => Run(async scene =>
    {
        await scene.StartAsync();
        await scene.AwaitAllAsync();
        Assert.Equal([0, 1, 2, 3], scene.Senders);
        Assert.Equal((Keys * Rounds, 0), (scene.Received.Count, scene.Overlaps));
        await scene.Cluster.World.DelayAsync(TimeSpan.FromSeconds(5));
        DeliveryStatus status = (await scene.Cluster.Nodes[3].CallAsync(store => store.Events.ReadStatusAsync(default).AsTask())).Value![0];
        Assert.Equal((Keys * Rounds, null), (status.Delivery.Sent, status.WaitingSince));
    });

    [Fact]
    public void A_node_that_cannot_reach_the_target_leaves_its_share_to_the_others() => Run(async scene =>
    {
        scene.Cluster.Nodes[1].Versions = new ProtocolRange(1, ProtocolRange.OldestSupported);
        scene.NodeWithoutRoute = 2;
        await scene.StartAsync();
        await scene.AwaitAllAsync();
        Assert.Equal([0, 1, 3], scene.Senders);
        Assert.Equal((Keys * Rounds, 0), (scene.Received.Count, scene.Overlaps));
    });

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Nothing_is_lost_with_a_node_that_dies_while_it_sends(int node) => Run(async scene =>
    {
        await scene.StartAsync();
        Assert.Contains(scene.InFlight, send => send.Node == node);
        scene.Cluster.HoldDown(scene.Cluster.Nodes[node]);
        scene.Cluster.Nodes[node].Kill(losesPower: true);
        await scene.AwaitAllAsync();
    });

    [Fact]
    public void A_key_is_not_sent_again_while_a_node_that_is_cut_off_may_still_send_it() => Run(async scene =>
    {
        await scene.StartAsync();
        Assert.Contains(scene.InFlight, send => send.Node == 2);

        // One direction fails first, so the responsible node gives up the connection some seconds before the sending node does.
        scene.Cluster.Network.Faults.Cut(scene.Cluster.Nodes[2].Address, scene.Cluster.Nodes[0].Address);
        await scene.Cluster.World.DelayAsync(TimeSpan.FromSeconds(3));
        scene.Cluster.Network.Faults.CutBoth(scene.Cluster.Nodes[0].Address, scene.Cluster.Nodes[2].Address);
        await scene.AwaitAllAsync();
        Assert.Equal(0, scene.Overlaps);
    });

    [Fact]
    public void A_node_that_stops_returns_its_tasks() => Run(async scene =>
    {
        await scene.StartAsync();
        Assert.Contains(scene.InFlight, send => send.Node == 2);
        await scene.Cluster.Nodes[2].StopAsync();
        await scene.AwaitAllAsync();
        Assert.Equal((Keys * Rounds, 0), (scene.Received.Count, scene.Overlaps));
    });

    [Theory]
    [InlineData(100_000, 100, 21)]
    [InlineData(1, 2100, 512)]
    public void The_tasks_in_flight_to_a_node_are_limited_in_size_and_number(int sizeBytes, int count, int limit) => Run(async scene =>
    {
        await scene.StartAsync();
        await scene.AwaitAllAsync();
        await scene.Cluster.World.DelayAsync(TimeSpan.FromSeconds(1));
        var json = (JsonTypeInfo<string>)new DefaultJsonTypeInfoResolver().GetTypeInfo(typeof(string), JsonSerializerOptions.Default);
        DeliveryTopic<string, string> topic = new("test", () => json, () => json, _ => false);
        foreach (SimNode node in scene.Cluster.Nodes)
        {
            node.Store!.Changes.Peers.Serve(topic, (_, _) => RunOnAsync(node));
        }

        SimNode first = scene.Cluster.Nodes[0];
        DeliveryDispatcher<string, string> dispatcher = new(first.Store!.Changes.Peers, topic);
        string request = new('x', sizeBytes);

        // The second round shows that finished tasks no longer count toward the limit.
        for (int round = 0; round < 2; round++)
        {
            string[] runners = await first.CallAsync(_ => Task.WhenAll(
                Enumerable.Range(0, count).Select(_ => dispatcher.RunAsync(() => request, _ => RunOnAsync(first), default))));
            Assert.All(scene.Cluster.Nodes.Skip(1), node => Assert.Equal(limit, runners.Count(name => name == node.Name)));
        }

        static async Task<string> RunOnAsync(SimNode node)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), node.Process.Time);
            return node.Name;
        }
    });

    private static void Run(Func<Scene, Task> steps)
    {
        for (ulong seed = 0; seed < 2; seed++)
        {
            World world = new(seed) { ExpectsFailure = failure => failure is IOException };
            world.Run(() => steps(new Scene(new SimCluster(world, nodes: 4, drivesPerNode: 1, StoreMutation.None))));
        }
    }

    private sealed record Scene(SimCluster Cluster)
    {
        public List<(int Node, ObjectEvent Event)> Received { get; } = [];

        public List<(int Node, string Key)> InFlight { get; } = [];

        /// <summary>The number of sends that began while another send of their key was in flight.</summary>
        public int Overlaps { get; set; }

        public int? NodeWithoutRoute { get; set; }

        public IEnumerable<int> Senders => Received.Select(one => one.Node).Distinct().Order();

        public async Task StartAsync()
        {
            await Cluster.StartAllAsync(Limit);
            Assert.True(await Cluster.TryAwaitAsync(() => Cluster.IsWhole, Limit), Cluster.Condition());
            foreach ((int number, SimNode node) in Cluster.Nodes.Index())
            {
                node.Store!.Events.Start([new SlowTarget(this, number)], _ => [new EventRule("all", Target, EventKinds.Created, "", "")]);
            }

            SimNode client = Cluster.Nodes[3];
            Assert.True((await client.CallAsync(store => store.CreateBucketAsync(Bucket, default).AsTask())).IsOk);
            Assert.True((await client.CallAsync(store => store.UpdateBucketAsync(
                Bucket, found => found with { Versioning = BucketVersioning.Enabled }, default).AsTask())).IsOk);
            Assert.Null(await client.CallAsync(store => store.Events.EnsureQueueAsync(Target, default).AsTask()));
            SimRandom random = SimRandom.Named(Cluster.World.Seed, "bodies");
            Contents contents = new();
            for (int round = 0; round < Rounds; round++)
            {
                for (int key = 0; key < Keys; key++)
                {
                    using SimBody body = new(Cluster.World, random, contents.Create(20), breaks: false);
                    PutRequest request = new() { Bucket = Bucket, Key = $"key{key}" };
                    Assert.True((await client.CallAsync(store => store.PutAsync(request, body, default).AsTask())).IsOk);
                }

                // Each round reaches the log before the next begins, so the order in the log is the order of the writes.
                await Cluster.World.DelayAsync(TimeSpan.FromSeconds(1));
            }
        }

        /// <summary>Waits for every event, and checks the order of their first arrivals.</summary>
        public async Task AwaitAllAsync()
        {
            var changes = Received.Select(one => (one.Event.Change.Key, one.Event.Change.Ballot)).Distinct();
            Assert.True(await Cluster.TryAwaitAsync(() => changes.Count() == Keys * Rounds, Limit));
            Assert.All(changes.GroupBy(change => change.Key, change => change.Ballot), ballots => Assert.Equal(ballots.Order(), ballots));
        }
    }

    private sealed class SlowTarget(Scene scene, int node) : IEventTarget
    {
        /// <summary>Longer than the writes and the detection of a lost connection take together.</summary>
        private static readonly TimeSpan Delay = TimeSpan.FromSeconds(15);

        public string Name => Target;

        public async Task<DeliveryFailure?> SendAsync(ObjectEvent told, CancellationToken cancellationToken)
        {
            if (node == scene.NodeWithoutRoute)
            {
                return new DeliveryFailure("no route to host");
            }

            scene.Overlaps += scene.InFlight.Count(send => send.Key == told.Change.Key);
            scene.InFlight.Add((node, told.Change.Key));
            try
            {
                await Task.Delay(Delay, scene.Cluster.Nodes[node].Process.Time, cancellationToken);
                scene.Received.Add((node, told));
                return null;
            }
            finally
            {
                scene.InFlight.Remove((node, told.Change.Key));
            }
        }
    }
}
