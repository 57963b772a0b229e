using Cairn.Cluster.Transport;
using Cairn.Objects.Formation;
using Cairn.TestSupport.Links;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Network;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Objects.Formation;

/// <summary>A node starts beside others, which are o (unsupported), p (a previous release), n (new) or - (offline).</summary>
public sealed class ReleaseCheckTests
{
    private readonly World _world = new(1);

    [Theory]
    [InlineData("ooo", true)]
    [InlineData("o--", true)]
    [InlineData("on-", true)]
    [InlineData("opp", true)]
    [InlineData("o", true)]
    [InlineData("onn", false)]
    [InlineData("ppp", false)]
    [InlineData("---", false)]
    public void Node_refuses_an_older_peer_unless_most_nodes_are_new(string peers, bool isRefused) => _world.Run(async () =>
    {
        SimNetwork network = new(_world);
        TransportParts parts = LinkEnds.Parts(_world.Root);
        INodeTransport transport = network.TransportOf(_world.Root, new NodeAddress("starting", 1));
        NodeLink[] links = [.. peers.Select((_, i) => new NodeLink(new($"node{i}", 1), transport, parts) { Name = $"node{i}" })];
        NodeServer[] servers = [.. links.Zip(peers).Where(peer => peer.Second != '-').Select(
            peer => Serve(network, peer.First, peer.Second))];

        Dictionary<string, Task<ProtocolRange?>> responses = links.ToDictionary(
            link => link.Name!, link => PeerRelease.AskAsync(link.Name!, link.Address, transport, parts));
        Check(await Record.ExceptionAsync(() => ReleaseCheck.RunAsync(responses, parts.Time)));
        await Task.WhenAll(responses.Values);

        Array.ForEach(links, link => link.Start());
        await _world.DelayAsync(ReleaseCheck.Timeout);
        Check(Record.Exception(() => ReleaseCheck.CheckLinks([.. links.Select(link => (link.Name!, link))])));
        Assert.Equal(peers.Select(peer => peer == 'o'), links.Select(link => link.IsPeerUnsupported));

        foreach (NodeServer server in servers)
        {
            await server.DisposeAsync();
        }

        await _world.DelayAsync(TimeSpan.FromSeconds(15));
        foreach (NodeLink link in links)
        {
            Assert.False(link.IsPeerUnsupported);
            await link.DisposeAsync();
        }

        void Check(Exception? failure)
        {
            if (isRefused)
            {
                string message = Assert.IsType<FormationException>(failure).Message;
                Assert.StartsWith(PeerRelease.DescribeUnsupported("node0"), message, StringComparison.Ordinal);
            }
            else
            {
                Assert.Null(failure);
            }
        }
    });

    [Theory]
    [InlineData(2, 0)]
    [InlineData(1, 3)]
    public void Silent_node_delays_the_start_only_without_a_majority(int responding, int seconds) => _world.Run(async () =>
    {
        Dictionary<string, Task<ProtocolRange?>> responses = Enumerable.Range(0, 3).ToDictionary(
            i => $"node{i}",
            i => i < responding
                ? Task.FromResult<ProtocolRange?>(ProtocolRange.Current)
                : new TaskCompletionSource<ProtocolRange?>().Task);
        TimeSpan started = _world.Now;
        await ReleaseCheck.RunAsync(responses, _world.Root.Time);
        Assert.Equal(seconds, (_world.Now - started).TotalSeconds, tolerance: 0.5);
    });

    private NodeServer Serve(SimNetwork network, NodeLink link, char release)
    {
        ProtocolRange versions = release switch
        {
            'o' => new(1, ProtocolRange.OldestSupported - 1),
            'p' => new(1, ProtocolRange.OldestSupported),
            _ => ProtocolRange.Current,
        };
        TransportParts parts = LinkEnds.Parts(_world.Root) with { Identity = new NodeIdentity(link.Name!, 1, versions) };
        NodeServer server = new(parts, network.Listen(link.Address), [], new RefusalLog(parts.Time, NullLogger.Instance));
        server.Start();
        return server;
    }
}
