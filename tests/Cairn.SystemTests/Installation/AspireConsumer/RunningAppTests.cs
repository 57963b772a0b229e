using System.Net;
using System.Net.Sockets;
using Aspire.Hosting.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Cairn.SystemTests.Installation.AspireConsumer;

[Trait("suite", "release")]
public sealed class RunningAppTests
{
    /// <summary>This only guards against a hang.</summary>
    private const int TimeoutMs = 180_000;

    [Fact(Timeout = TimeoutMs)]
    public async Task A_service_uses_the_store_in_memory_despite_the_developers_AWS_settings()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        Environment.SetEnvironmentVariable("AWS_CONFIG_FILE", Path.GetFullPath("AspireConsumer/aws-config"));
        Environment.SetEnvironmentVariable("AWS_PROFILE", "work");
        Environment.SetEnvironmentVariable("AWS_SESSION_TOKEN", "token-of-the-shell");
        var builder = DistributedApplicationTestingBuilder.Create("Parameters:s3-access-key=chosen-key");
        int port = FindFreePort();
        var s3 = builder.AddCairn("s3", port).AddBucket("photos").AddBucket("photos").WithInitFile("store.yaml");
        await using (DistributedApplication app = await StartAsync(builder, s3, token))
        {
            using HttpClient web = app.CreateHttpClient("web");
            string link = await web.GetStringAsync("/photos/cat/link", token);
            Assert.Matches("chosen-key.*us-east-1", link);
            (await web.PutAsync("/photos/cat", new StringContent("meow"), token)).EnsureSuccessStatusCode();
            Assert.Equal("meow", await web.GetStringAsync(link, token));
            await CheckDashboardAsync(app, token);
            await WaitForLogAsync(app, s3.Resource, "Its data is in memory", token);
            Assert.Equal(port, new Uri(link).Port);
        }

        using TcpClient client = new();
        await Assert.ThrowsAsync<SocketException>(async () => await client.ConnectAsync(IPAddress.Loopback, port, token));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task The_executable_keeps_its_data_from_one_run_to_the_next()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        var first = DistributedApplicationTestingBuilder.Create();
        var s3 = first.AddCairnExecutable("s3", "my data").AddBucket("photos").WithInitFile("store.yaml");
        await using (var app = await StartAsync(first, s3, token))
        {
            using HttpClient web = app.CreateHttpClient("web");
            (await web.PutAsync("/photos/cat", new StringContent("meow"), token)).EnsureSuccessStatusCode();
            await CheckDashboardAsync(app, token);
        }

        var second = DistributedApplicationTestingBuilder.Create();
        await using (var app = await StartAsync(second, second.AddCairnExecutable("s3", "my data"), token))
        {
            using HttpClient web = app.CreateHttpClient("web");
            Assert.Equal("meow", await web.GetStringAsync("/photos/cat", token));
        }
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task A_store_that_cannot_start_logs_the_reason_and_fails_only_its_own_services()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        using TcpListener taken = new(IPAddress.Loopback, 0);
        taken.Start();
        int port = ((IPEndPoint)taken.LocalEndpoint).Port;
        var builder = DistributedApplicationTestingBuilder.Create();
        var busy = builder.AddCairn("busy", port);
        var invalid = builder.AddCairn("invalid").WithInitFile("missing.yaml");
        builder.AddDotnetProject("busy-web", "../Photos.Web").WithReference(busy);
        builder.AddDotnetProject("invalid-web", "../Photos.Web").WithReference(invalid);
        await using DistributedApplication app = await StartAsync(builder, builder.AddCairn("s3").WithInitFile("store.yaml"), token);

        foreach (string name in (string[])["busy", "busy-web", "invalid", "invalid-web"])
        {
            await app.ResourceNotifications.WaitForResourceAsync(name, KnownResourceStates.FailedToStart, token);
        }

        await CheckDashboardAsync(app, token);
        await WaitForLogAsync(app, invalid.Resource, "missing.yaml", token);
        await WaitForLogAsync(app, busy.Resource, $"{port}", token);
    }

    private static int FindFreePort()
    {
        using TcpListener probe = new(IPAddress.Loopback, 0);
        probe.Start();
        return ((IPEndPoint)probe.LocalEndpoint).Port;
    }

    private static async Task<DistributedApplication> StartAsync(
        IDistributedApplicationTestingBuilder builder, IResourceBuilder<ICairnResource> s3, CancellationToken token)
    {
        builder.AddDotnetProject("web", "../Photos.Web").WithHttpEndpoint().WithHttpHealthCheck("/")
            .WithReference(s3).WaitFor(s3);
        DistributedApplication app = await builder.BuildAsync(token);
        await app.StartAsync(token);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("web", token);

        // Signing a link sends nothing, so a client with the wrong endpoint fails here before it can call AWS.
        using HttpClient web = app.CreateHttpClient("web");
        string link = await web.GetStringAsync("/photos/cat/link", token);
        Assert.StartsWith($"http://127.0.0.1:{app.GetEndpoint("s3", "http").Port}/photos/cat?", link);
        return app;
    }

    private static async Task CheckDashboardAsync(DistributedApplication app, CancellationToken token)
    {
        CustomResourceSnapshot shown = (await app.ResourceNotifications.WaitForResourceHealthyAsync("s3", token)).Snapshot;
        Assert.Single(shown.HealthReports);
        using HttpClient browser = new();
        Assert.Contains("<html", await browser.GetStringAsync(FindLink("Console"), token));
        Assert.Contains("<ListBucketResult", await browser.GetStringAsync($"{FindLink("S3 API")}/declared", token));

        string FindLink(string text) => Assert.Single(shown.Urls, url => url.DisplayProperties.DisplayName == text && !url.IsInactive).Url;
    }

    private static async Task WaitForLogAsync(
        DistributedApplication app, IResource resource, string text, CancellationToken token) => Assert.True(
        await app.Services.GetRequiredService<ResourceLoggerService>().WatchAsync(resource)
            .AnyAsync(lines => lines.Any(line => line.Content.Contains(text, StringComparison.Ordinal)), token));
}
