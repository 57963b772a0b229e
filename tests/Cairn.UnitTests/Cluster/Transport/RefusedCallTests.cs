using Cairn.Cluster.Questions;
using Cairn.Cluster.Transport;
using Cairn.Primitives.Codecs;
using Cairn.TestSupport.Links;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Network;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Cluster.Transport;

/// <summary>A caller without a timeout learns of every refusal. Each response of the server is large enough to fill its outbox.</summary>
public sealed class RefusedCallTests
{
    private const int MaxCalls = 2;

    [Fact]
    public void Busy_responses_wait_for_a_full_outbox() => Assert.Equal(["1 Ok", "2 Ok", "3 Ok", "4 Busy", "5 Busy"], Call(1, 2, 3, 4, 5));

    [Fact]
    public void The_connection_ends_if_too_many_refusals_are_waiting() => Assert.Equal(["1 Ok"], Call(1, 2, 3, 4, 5, 6));

    [Fact]
    public void A_request_that_too_many_others_have_overtaken_fails() => Assert.Equal(["1 Failed", "70000 Ok"], Call(70_000, 1));

    /// <summary>Sends all requests, and only then reads the responses until the connection ends.</summary>
    private static string[] Call(params ulong[] calls)
    {
        List<string> responses = [];
        World world = new(1);
        world.Run(async () =>
        {
            SimNetwork network = new(world);
            TransportParts parts = LinkEnds.Parts(world.Root, new LinkOptions { MaxCalls = MaxCalls });
            ClusterQuestions service = new("server", parts.Time);
            service.Answer("large", (_, _) => new(new byte[2 << 20]));
            await using NodeServer server = new(
                parts, network.Listen(LinkEnds.Address), [service], new RefusalLog(parts.Time, NullLogger.Instance));
            server.Start();
            await using IFrameConnection connection =
                await network.TransportOf(world.Root, new NodeAddress("client", 1)).ConnectAsync(LinkEnds.Address, default);
            await connection.SendAsync(new Hello(parts.Identity, LinkLane.Calls, 1).Encode(), default);
            using Frame? welcome = await connection.ReceiveAsync(default);
            foreach (ulong call in calls)
            {
                Frame request = Frame.To(service.Number, 1);
                new ByteWriter(request).Text("large");
                request.Address(FrameKind.Request, call);
                await connection.SendAsync(request, default);
                await world.DelayAsync(TimeSpan.FromMilliseconds(10));
            }

            while (await connection.ReceiveAsync(default) is { } response)
            {
                responses.Add($"{response.Call} {response.Status}");
                response.Dispose();
            }
        });
        return [.. responses.Order(StringComparer.Ordinal)];
    }
}
