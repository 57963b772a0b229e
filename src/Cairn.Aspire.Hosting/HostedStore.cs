using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Cairn.Testing;
using Microsoft.Extensions.Logging;

namespace Cairn.Aspire.Hosting;

/// <summary>Runs the server of a <see cref="CairnResource"/>, and reports its state to Aspire.</summary>
/// <remarks>
/// Invariants: the AppHost's service provider owns this object, so the store outlives the services that use it.
/// Failure: a failed start is logged and shown as the state of the resource. The AppHost keeps running.
/// </remarks>
internal sealed class HostedStore(CairnResource store) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly LoggerFactory _logs = new([], new LoggerFilterOptions { MinLevel = LogLevel.Information });
    private readonly EndpointAnnotation _api = store.GetEndpoint(StoreEndpoints.Api).EndpointAnnotation;
    private readonly EndpointAnnotation _console = store.GetEndpoint(StoreEndpoints.Console).EndpointAnnotation;
    private Task _start = Task.CompletedTask;
    private CairnServer? _server;

    public Task StartAsync(InitializeResourceEvent context) => _start = StartAndReportAsync(context, _stopping.Token);

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();

        // A start that is canceled here is not a failure of the shutdown.
        await Task.WhenAny(_start);
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _logs.Dispose();
        _stopping.Dispose();
    }

    private async Task StartAndReportAsync(InitializeResourceEvent context, CancellationToken stopping)
    {
        try
        {
            _logs.AddProvider(new ResourceLogProvider(context.Logger));
            await context.Notifications.WaitForDependenciesAsync(store, stopping);
            _server = await StartServerAsync(stopping);
            store.Port.Outcome.SetResult(_server.Endpoint.Port);
            _api.AllocatedEndpoint = new AllocatedEndpoint(_api, StoreEndpoints.Host, _server.Endpoint.Port);
            _console.AllocatedEndpoint = new AllocatedEndpoint(_console, StoreEndpoints.Host, _server.ConsoleEndpoint!.Port);

            // Aspire builds the links and the URL of the health check during these events, so the ports must already be known.
            await context.Eventing.PublishResourceEndpointsAllocatedAsync(new(store, context.Services), stopping);
            await context.Eventing.PublishAsync(new BeforeResourceStartedEvent(store, context.Services), stopping);
            Log.Started(context.Logger, _server.Endpoint, store.Connection.AccessKey.Name, store.Connection.SecretKey.Name);
            await context.Notifications.PublishUpdateAsync(store, snapshot => snapshot with
            {
                State = KnownResourceStates.Running,
                StartTimeStamp = DateTime.UtcNow,
                Urls = [.. snapshot.Urls.Select(url => url with { IsInactive = false })],
            });
        }
        catch (Exception failure) when (!stopping.IsCancellationRequested)
        {
            Log.StartFailed(context.Logger, failure.Message, failure);
            store.Port.Outcome.TrySetException(failure);
            await context.Notifications.PublishUpdateAsync(store, snapshot => snapshot with { State = KnownResourceStates.FailedToStart });
        }
    }

    private async Task<CairnServer> StartServerAsync(CancellationToken stopping)
    {
        string? accessKey = await store.Connection.AccessKey.GetValueAsync(stopping);
        string? secretKey = await store.Connection.SecretKey.GetValueAsync(stopping);
        return await CairnServer.StartAsync(Configure, stopping);

        void Configure(CairnServerOptions options)
        {
            ContentAnnotation content = ContentAnnotation.Of(store);
            options.AccessKey = accessKey;
            options.SecretKey = secretKey;
            options.Port = _api.Port ?? 0;
            options.ConsolePort = _console.Port ?? 0;
            options.LoggerFactory = _logs;
            options.RecordRequests = false;
            options.InitFile = content.InitFile;
            foreach (string bucket in content.Buckets)
            {
                options.Buckets.Add(bucket);
            }
        }
    }
}
