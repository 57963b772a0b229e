using System.Net;
using System.Text.Json.Nodes;
using Cairn.FunctionalTests.Hosting;
using Cairn.Primitives.Memory;
using Cairn.TablesApi.Rpc.Contract;
using Grpc.Core;
using Xunit;

namespace Cairn.FunctionalTests.Tables;

/// <summary>The table API under a small memory budget.</summary>
public sealed class TableMemoryTests(S3Server server)
{
    private static readonly string LargeText = new('x', 100_000);

    [Fact]
    public async Task Large_bodies_are_refused_while_their_share_is_used_up_and_small_ones_are_written()
    {
        MemoryBudget budget = new(new(MemoryBudget.MinBytesWithTables, MemorySource.Setting), hasTables: true, new ImpatientTime());
        await using TestTables node = await TestTables.StartAsync(server, memory: budget);
        string large = $"{{'payload': {{'text': '{LargeText}'}}}}";
        using (budget.LargeRequests.TryReserve(long.MaxValue))
        {
            using HttpResponseMessage refused = await node.SendAsync("POST /v1/data", large, ("X-API-Key", TestTables.AdminKey));
            Assert.Equal(HttpStatusCode.ServiceUnavailable, refused.StatusCode);
            Assert.NotNull(refused.Headers.RetryAfter);
            Assert.Equal(StatusCode.Unavailable, (await Assert.ThrowsAsync<RpcException>(() => WriteByGrpcAsync(node))).StatusCode);
            await node.CallAsync("POST /v1/data", "{'payload': {'text': 'small'}}");
        }

        await node.CallAsync("POST /v1/data", large);
        await WriteByGrpcAsync(node);
        await node.Host.DrainAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(0, budget.LargeRequests.UsedBytes);
    }

    [Fact]
    public async Task Below_the_minimum_tables_say_that_memory_is_too_small()
    {
        MemoryBudget budget = new(new(MemoryBudget.MinBytes, MemorySource.Cgroup), hasTables: true, TimeProvider.System);
        await using TestTables node = await TestTables.StartAsync(server, waits: false, memory: budget);
        Assert.False(await node.Host.Started);
        JsonNode refusal = await node.ExpectAsync(503, "POST /v1/query", "{'sql': 'select 1'}");
        Assert.Contains("at least 512 MiB of memory, but this node has 256 MiB", (string)refusal["error"]!, StringComparison.Ordinal);
    }

    private static Task<WriteDataResponse> WriteByGrpcAsync(TestTables node)
    {
        WriteDataRequest request = new() { Data = new() { Payload = new() { Fields = { ["text"] = new() { StringValue = LargeText } } } } };
        return new MinIODBService.MinIODBServiceClient(node.Channel)
            .WriteDataAsync(request, new Metadata { { "x-api-key", TestTables.AdminKey } }).ResponseAsync;
    }

    /// <summary>Ends every wait for memory at once.</summary>
    private sealed class ImpatientTime : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, TimeSpan.Zero, period);
    }
}
