using Cairn.FunctionalTests.Hosting;
using Cairn.Hosting;
using Cairn.Objects.Engine;
using Cairn.Primitives.SigV4;
using Cairn.S3.Settings;
using Cairn.Server.Composition;
using Cairn.TablesApi.Access;

namespace Cairn.FunctionalTests.Tables;

/// <summary>A node with three tables that accepts the users of the shared store, with an S3 port and a console of its own.</summary>
internal sealed record TablesWithUsers(TestTables Node, Uri S3, Uri Console) : IAsyncDisposable
{
    public static readonly string[] Names = ["hr.salaries", "sales.leads", "sales.orders"];

    public static async Task<TablesWithUsers> StartAsync(S3Server server)
    {
        TestTables node = await TestTables.StartAsync(server, [.. TestTables.Keys, ("CAIRN_TABLES_POSTGRES_ADDRESS", "0")]);
        S3Options options = new() { TablesBucket = node.Bucket };
        Uri console = await server.StartConsoleAsync(change: parts => parts with { Options = options, Tables = node.Host.Routes });
        StoreEnvironment environment = new(TimeProvider.System, new SystemEntropy(), new ThreadPoolScheduler());
        Uri s3 = await server.StartAsync(options, change: parts => parts with
        {
            Tables = node.Host.Routes,
            FindTableNameAsync = VendedNames.Open(server.Store, node.Bucket, environment),
        });
        foreach (string name in Names)
        {
            await node.CallAsync("POST /v1/data", Row(name));
        }

        return new(node, s3, console);
    }

    public static string Row(string table) => $$$"""{"table": "{{{table}}}", "id": "a", "payload": {"n": 1}}""";

    public static string CatalogPath(string table) => "namespaces/" + table.Replace(".", "/tables/", StringComparison.Ordinal);

    public string Statement(string effect, string action, string tables) =>
        $$"""{"Effect":"{{effect}}","Action":"s3tables:{{action}}","Resource":"{{Arn(tables)}}"}""";

    /// <summary>Returns the S3 path of a table's current metadata file.</summary>
    public async Task<string> FindFileAsync(string table) =>
        ((string)(await Node.CallAsync($"GET /iceberg/v1/{CatalogPath(table)}"))["metadata-location"]!)["s3:/".Length..];

    public Task<RawResponse> SendToS3Async(RawRequest request, string accessKey, string secret, string? token = null) =>
        new RawS3(S3, new SigV4Signer(accessKey, secret, "us-east-1")).SendAsync(
            token is null ? request : request with { Headers = [.. request.Headers, ("x-amz-security-token", token)] });

    public ValueTask DisposeAsync() => Node.DisposeAsync();

    private string Arn(string tables) => $"arn:aws:s3tables:::bucket/{Node.Bucket}/table/{tables}";
}
