using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Postgres;
using Cairn.Http.Tables;
using Cairn.TablesApi.Rpc.Contract;
using Grpc.Core;
using Npgsql;
using Xunit;

namespace Cairn.FunctionalTests.Tables;

/// <summary>An I/O error inside the node is reported to the client, and is not mistaken for its disconnect.</summary>
public sealed class NodeFailureTests(S3Server server)
{
    [Fact]
    public async Task An_IO_error_of_the_node_is_an_internal_error_on_every_port()
    {
        const string Key = $"{S3Server.AccessKey}:{S3Server.SecretKey}";
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        using WireClient session = await WireClient.SignInAsync(node);
        IOException failure = new("This failure is part of a test.");
        node.Tables.Host.Routes.UseUsers(new StoreUsers(
            (_, _) => throw failure, (_, _, _) => throw failure, _ => throw failure, _ => throw failure));

        Assert.Equal("XX000 ZI", await session.CallAsync(WireClient.Query("SELECT 1")));
        Assert.Equal("XX000", (await Assert.ThrowsAsync<PostgresException>(() => node.ConnectAsync())).SqlState);

        MinIODBService.MinIODBServiceClient client = new(node.Tables.Channel);
        RpcException refused = await Assert.ThrowsAsync<RpcException>(
            async () => await client.ListTablesAsync(new(), [new("x-api-key", Key)]));
        Assert.Equal(StatusCode.Internal, refused.StatusCode);
        await node.Tables.ExpectAsync(500, "GET /v1/tables", null, ("X-API-Key", Key));
    }
}
