using Cairn.Cluster.Transport;
using Cairn.Primitives.Codecs;
using Cairn.TestSupport.Links;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Network;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Cluster.Transport;

// The first frames of a connection, and what two releases of different age make of each other.
public sealed class HelloTests
{
    private static readonly NodeIdentity Sender = new("node1.example:9002", 0x0102030405060708, new ProtocolRange(1, 2));

    [Fact]
    public void Greetings_are_as_ever()
    {
        using Frame hello = new Hello(Sender, LinkLane.Bulk, 300).Encode();
        using Frame welcome = Hello.EncodeWelcome(Sender, 2);
        using Frame refusal = Hello.EncodeRefusal("Update node2.");
        foreach (Frame frame in (Frame[])[hello, welcome, refusal])
        {
            frame.Finish();
        }

        GoldenFile.Check("Cluster/Golden/greetings.v1", [.. hello.Bytes.Span, .. welcome.Bytes.Span, .. refusal.Bytes.Span]);
        Assert.Equal(new Hello(Sender, LinkLane.Bulk, 300), Hello.Decode(hello));
        Assert.Equal((Sender, (byte)2), Hello.DecodeWelcome(welcome));
        Assert.Equal("Update node2.", Hello.DecodeRefusal(refusal));
    }

    [Fact]
    public void What_a_newer_release_appends_to_a_hello_is_skipped()
    {
        Hello known = new(Sender, LinkLane.Calls, 1) { Wanted = "node2.example:9000" };
        using Frame hello = known.Encode();
        new ByteWriter(hello).Text("something new");
        Assert.Equal(known, Hello.Decode(hello));
    }

    [Theory]
    [InlineData(1, 1, 1, 1, 1)]
    [InlineData(1, 2, 1, 1, 1)]
    [InlineData(1, 2, 2, 3, 2)]
    [InlineData(2, 3, 1, 2, 2)]
    [InlineData(1, 2, 3, 4, null)]
    [InlineData(3, 4, 1, 2, null)]
    public void Two_releases_speak_the_newest_version_that_both_know(
        byte oldest, byte newest, byte otherOldest, byte otherNewest, int? version) =>
        Assert.Equal((byte?)version, new ProtocolRange(oldest, newest).Agree(new ProtocolRange(otherOldest, otherNewest)));

    // Regression: after a change of addresses one node was taken for another, and its vote counted as that one's.
    [Fact]
    public void Node_that_is_reached_under_the_name_of_another_refuses_and_keeps_its_own_sessions()
    {
        World world = new(2);
        world.Run(async () =>
        {
            SimNetwork network = new(world);
            TransportParts parts = LinkEnds.Parts(world.Root);
            RefusalLog refusals = new(parts.Time, NullLogger.Instance);
            await using NodeServer node = new(parts, network.Listen(LinkEnds.Address), [], refusals);
            node.Start();
            INodeTransport transport = network.TransportOf(world.Root, new NodeAddress("client", 1));
            await using NodeLink meant = new(LinkEnds.Address, transport, parts) { Name = parts.Identity.Name };
            await using NodeLink mistaken = new(LinkEnds.Address, transport, parts) { Name = "node2:9000" };
            meant.Start();
            await meant.WaitConnectedAsync(CancellationToken.None);
            int losses = 0;
            meant.Changed += _ => losses++;
            mistaken.Start();
            await world.DelayAsync(TimeSpan.FromSeconds(30));
            Assert.False(mistaken.IsConnected);
            Assert.Contains("tried to connect to node node2:9000 but reached node scenario", mistaken.Problem, StringComparison.Ordinal);
            Assert.InRange(refusals.CountOf(TransportFault.Refused), 5, 100);
            Assert.Equal(0, losses);
        });
    }

    [Theory]
    [InlineData(1, 22, null)]
    [InlineData(22, 200, null)]
    [InlineData(1, 21, "Node newcomer runs a release older than 0.3.0")]
    [InlineData(200, 201, "Node scenario responded with cluster protocol version")]
    public void Release_without_a_common_version_is_not_connected(byte oldest, byte newest, string? problem)
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimNetwork network = new(world);
            TransportParts server = LinkEnds.Parts(world.Root);
            RefusalLog refusals = new(server.Time, NullLogger.Instance);
            await using NodeServer node = new(server, network.Listen(LinkEnds.Address), [], refusals);
            node.Start();
            TransportParts client = server with
            {
                Identity = new NodeIdentity("newcomer", 1, new ProtocolRange(oldest, newest)),
            };
            await using NodeLink link = new(
                LinkEnds.Address, network.TransportOf(world.Root, new NodeAddress("newcomer", 1)), client);
            link.Start();
            await world.DelayAsync(TimeSpan.FromSeconds(1));
            Assert.Equal(problem is null, link.IsConnected);
            Assert.StartsWith(problem ?? "", link.Problem ?? "", StringComparison.Ordinal);
        });
    }
}
