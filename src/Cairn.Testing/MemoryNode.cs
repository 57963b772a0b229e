using System.Reflection;
using Cairn.Admin.Calls;
using Cairn.Hosting;
using Cairn.Objects.Engine;
using Cairn.Primitives.Jobs;
using Cairn.Testing.Clocks;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Cairn.Testing;

/// <summary>A store in memory with its APIs, faults and recorded requests. A reset replaces the whole node.</summary>
/// <remarks>Invariants: the store is closed only after the last request has ended.</remarks>
internal sealed class MemoryNode : IAsyncDisposable
{
    /// <summary>
    /// A client can have its whole response before the request has ended here. An abort at that moment would break a connection that
    /// the client is about to use again.
    /// </summary>
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _aborting = new();
    private readonly BackgroundWork _running;
    private readonly OwnedTimers _timers;
    private readonly ApiEndpoint _api;

    private MemoryNode(ApiParts parts, RequestLog? requests, BackgroundWork running, OwnedTimers timers)
    {
        Parts = parts;
        Requests = requests;
        _running = running;
        _timers = timers;
        _api = new ApiEndpoint(parts) { Intercept = endpoint => new InterceptedEndpoint(endpoint, Faults) };
    }

    public ApiParts Parts { get; }

    public FaultList Faults { get; } = new();

    /// <summary>Null if requests are not recorded.</summary>
    public RequestLog? Requests { get; }

    public static async Task<MemoryNode> StartAsync(MemoryNodeModel model, Uri address, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ILogger logger = model.Logs.CreateLogger("Cairn.Server");
        OwnedTimers timers = new();
        ClockHistory? history = model.TestClock is { } clock ? new(clock, timers, model.MaxClockPauses) : null;
        TimeProvider time = history is null ? timers : new StoreClock(history, timers);
        StoreEnvironment environment = new(time, new SystemEntropy(), new IsolatedScheduler(logger));
        ApiParts parts = await MemoryStore.OpenAsync(model, environment);
        try
        {
            history?.Start();
            parts = parts with { SignatureClock = history is null ? null : new TestSignatureClock(history) };
            await MemoryStore.SetUpAsync(parts.Store, model, cancellationToken);
            MemoryNode node = new(
                parts with { PublicAddress = new(address), ConsolePage = model.HasConsole ? Assembly.Load("Cairn.Console") : null },
                model.RecordsRequests ? new RequestLog() : null,
                new BackgroundWork(environment.Work, failure => Log.BackgroundWorkFailed(logger, failure)),
                timers);
            if (model.HasConsole)
            {
                node._api.Telemetry.Start(otlp: null);
            }

            // The file comes first, because it leaves the settings of an existing bucket alone.
            if (model.Init is { } init)
            {
                await init.ApplyAsync(node._api, parts, cancellationToken);
            }

            foreach (string bucket in model.Buckets)
            {
                await MemoryStore.EnsureBucketAsync(parts.Store, bucket, cancellationToken);
            }

            return node;
        }
        catch
        {
            await parts.Store.DisposeAsync();
            timers.Dispose();
            throw;
        }
    }

    /// <summary>Serves a request. Returns false, without touching the request, if the node is closing.</summary>
    public async Task<bool> TryHandleAsync(HttpContext context, bool isForConsole)
    {
        if (!_running.TryBegin())
        {
            return false;
        }

        try
        {
            await using CancellationTokenRegistration abort = _aborting.Token.Register(context.Abort);
            if (Parts.Time is StoreClock clock)
            {
                PreventClockCorrection(context.Response);
                await clock.CatchUpAsync(Parts.Store.Jobs, _aborting.Token);
            }

            await (isForConsole ? _api.HandleConsoleAsync(context) : HandleApiAsync(context));
            return true;
        }
        finally
        {
            _running.End();
        }
    }

    public async ValueTask DisposeAsync()
    {
        _aborting.CancelAfter(DrainTime);
        await _running.DisposeAsync();
        await Parts.Store.DisposeAsync();
        _timers.Dispose();
        _aborting.Dispose();
    }

    /// <summary>
    /// Recent AWS SDKs set their clock by the Date of each response that has no Age. That date is up to two seconds
    /// old, so a link from just after a jump of the test's clock would be dated before the jump.
    /// </summary>
    private static void PreventClockCorrection(HttpResponse response) => response.OnStarting(() =>
    {
        response.Headers.Age = "0";
        return Task.CompletedTask;
    });

    private async Task HandleApiAsync(HttpContext context)
    {
        InterceptedRequest request = new(context, Requests);
        context.Features.Set(request);
        await _api.HandleAsync(context);
        await request.EndAsync();
    }
}
