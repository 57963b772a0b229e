using System.Text.Json.Nodes;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.FunctionalTests.Tables;
using Xunit;

namespace Cairn.FunctionalTests.Inventory;

/// <summary>A store with one table service. The shared store has many, and any of them would feed its inventories.</summary>
public sealed class InventoryNode : IAsyncLifetime
{
    public S3Server Server { get; } = new();

    public S3Client Client { get; private set; } = null!;

    internal TestTables Tables { get; private set; } = null!;

    public static async Task WaitAsync(Func<Task<bool>> condition)
    {
        using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(60));
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(100));
        while (!await condition())
        {
            await timer.WaitForNextTickAsync(timeout.Token);
        }
    }

    public async ValueTask InitializeAsync()
    {
        await Server.InitializeAsync();
        Tables = await TestTables.StartAsync(Server, bucket: "cairn-tables");
        await Server.StartAsync(new(), change: parts => parts with { Tables = Tables.Host.Routes });
        Client = new(new() { Endpoint = Server.Address, AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey });
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await Tables.DisposeAsync();
        await Server.DisposeAsync();
    }

    public async Task EnableAsync(string bucket)
    {
        await Client.CreateMetadataTablesAsync(bucket, hasInventory: true, journalDays: 7, default);
        await WaitUntilActiveAsync(bucket);
    }

    public Task WaitUntilActiveAsync(string bucket) =>
        WaitAsync(async () => await Client.FindMetadataStatusAsync(bucket, default) is { Inventory: "ACTIVE", LagSeconds: 0 });

    /// <summary>Sends a query as a user, or as root.</summary>
    internal async Task<(int Status, string Text)> SendAsync(object body, TestUser? user = null)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, "/v1/query") { Content = JsonContent.Create(body) };
        request.Headers.Add("X-API-Key", $"{user?.AccessKey ?? S3Server.AccessKey}:{user?.SecretKey ?? S3Server.SecretKey}");
        using HttpResponseMessage response = await Tables.Http.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    /// <summary>Returns rows separated by semicolons, with cells separated by spaces. A hyphen stands for NULL.</summary>
    internal async Task<string> QueryAsync(string sql, TestUser? user = null)
    {
        (int status, string text) = await SendAsync(new { sql }, user);
        Assert.True(status == 200, text);
        return string.Join("; ", JsonNode.Parse((string)JsonNode.Parse(text)!["result_json"]!)!.AsArray()
            .Select(row => string.Join(' ', row!.AsObject().Select(cell => cell.Value?.ToString() ?? "-"))));
    }
}
