using System.Net.Sockets;
using Cairn.Hosting;
using Cairn.Http.Hosting;
using Cairn.Server.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Http;

/// <summary>All ports on which a node serves its clients.</summary>
internal sealed class ClientEndpoints : IAsyncDisposable
{
    private readonly List<HttpEndpoint> _all = [];
    private HttpEndpoint? _metrics;

    private ClientEndpoints()
    {
    }

    /// <summary>Where clients reach the S3 API.</summary>
    public IReadOnlyCollection<string> Addresses { get; private set; } = [];

    /// <summary>Where browsers reach the console; empty where there is none.</summary>
    public IReadOnlyCollection<string> ConsoleAddresses { get; private set; } = [];

    /// <summary>Where browsers reach static websites; empty if the node serves none.</summary>
    public IReadOnlyCollection<string> WebsiteAddresses { get; private set; } = [];

    /// <summary>Begins to accept connections. The console comes last: its port may be one that another program has by now.</summary>
    public static async Task<ClientEndpoints> StartAsync(
        ClientAddresses taken, ApiEndpoint api, EndpointOptions options, ILoggerFactory logs)
    {
        ClientEndpoints endpoints = new();
        try
        {
            if (taken.Metrics is { } metrics)
            {
                endpoints._metrics = await HttpEndpoint.StartAsync(metrics, api.HandleMetricsAsync, logs, options);
            }

            endpoints._all.Add(await HttpEndpoint.StartAsync(taken.Api, api.HandleAsync, logs, options));
            endpoints.Addresses = endpoints._all[^1].Addresses;
            if (taken.Website is { } website)
            {
                endpoints._all.Add(await HttpEndpoint.StartAsync(website, api.HandleWebsiteAsync, logs, options));
                endpoints.WebsiteAddresses = endpoints._all[^1].Addresses;
            }

            await endpoints.StartConsoleAsync(taken.Console, api, options, logs);
            return endpoints;
        }
        catch
        {
            await endpoints.DisposeAsync();
            throw;
        }
    }

    // Linux lets several sockets have a port until one of them listens. So a port that was free when it was taken may not be now.
    private async Task StartConsoleAsync(ReservedAddress? taken, ApiEndpoint api, EndpointOptions options, ILoggerFactory logs)
    {
        if (taken is null)
        {
            return;
        }

        try
        {
            HttpEndpoint console = await HttpEndpoint.StartAsync(taken, api.HandleConsoleAsync, logs, options);
            _all.Add(console);
            ConsoleAddresses = console.Addresses;
        }
        catch (Exception failure) when (failure is IOException or SocketException)
        {
            Log.NoConsole(logs.CreateLogger("Cairn.Server"), failure.Message);
        }
    }

    /// <summary>
    /// Stops accepting, answers who had connected, and lets requests in flight finish; those that take longer are cut off.
    /// Monitors see it all: the port for metrics stays open.
    /// </summary>
    public Task DrainAsync(TimeSpan limit) => Task.WhenAll(_all.Select(endpoint => endpoint.DrainAsync(limit)));

    public async ValueTask DisposeAsync()
    {
        foreach (HttpEndpoint endpoint in _all)
        {
            await endpoint.DisposeAsync();
        }

        await (_metrics?.DisposeAsync() ?? ValueTask.CompletedTask);
    }
}
