using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Client.Settings;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Tables;
using Cairn.Objects.Events;
using Cairn.Primitives.Jobs;
using Cairn.S3.Settings;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cairn.FunctionalTests.Settings;

/// <summary>A store that can hold every setting, with a second port on which a test can refuse requests.</summary>
public sealed class SettingStore : IAsyncLifetime, IEventTarget
{
    private TestTables _tables = null!;
    private AdminClient _admin = null!;

    public S3Server Server { get; } = new();

    public S3Client S3 { get; private set; } = null!;

    public S3ClientOptions Watched { get; private set; } = null!;

    /// <summary>Sees each request to <see cref="Watched"/> first, and returns the status of a refusal or 0.</summary>
    public Func<HttpRequest, Task<int>>? Refuse { get; set; }

    string IEventTarget.Name => "primary:webhook";

    public async ValueTask InitializeAsync()
    {
        await Server.InitializeAsync([this]);
        _tables = await TestTables.StartAsync(Server, bucket: "cairn-tables");
        Uri watched = await Server.StartAsync(new S3Options(), port: endpoint => async context =>
        {
            int status = Refuse is null ? 0 : await Refuse(context.Request);
            if (status == 0)
            {
                await endpoint.HandleAsync(context);
                return;
            }

            context.Response.StatusCode = status;
            string code = status switch { 403 => "AccessDenied", 501 => "NotImplemented", _ => "Injected" };
            await context.Response.WriteAsync($"<Error><Code>{code}</Code></Error>");
        });
        Watched = new() { Endpoint = watched, AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey };
        S3 = new(Watched with { Endpoint = Server.Address });
        _admin = new(Watched with { Endpoint = Server.Address });
    }

    public async ValueTask DisposeAsync()
    {
        S3.Dispose();
        _admin.Dispose();
        await _tables.DisposeAsync();
        await Server.DisposeAsync();
    }

    Task<DeliveryFailure?> IEventTarget.SendAsync(ObjectEvent told, CancellationToken cancellationToken) =>
        Task.FromResult<DeliveryFailure?>(null);

    public Task PutAsync(string bucket, string name, string? document) =>
        new BucketSettingClient(S3, _admin, bucket).PutAsync(name, document, default);

    public Task<string?> FindAsync(string bucket, string name) =>
        new BucketSettingClient(S3, _admin, bucket).FindAsync(name, default);

    /// <summary>Returns what an anonymous user can do: list the bucket, and read "open" and "secret".</summary>
    public async Task<string[]> ListPublicAsync(string bucket)
    {
        List<string> paths = [];
        foreach (string path in new[] { "", "/open", "/secret" })
        {
            RawResponse response = await Server.Raw.SendAsync(new("GET", $"/{bucket}{path}") { IsSigned = false });
            if (response.Status == 200)
            {
                paths.Add(path.Length == 0 ? "list" : path[1..]);
            }
        }

        return [.. paths];
    }
}
