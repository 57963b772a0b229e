using System.Diagnostics;
using Cairn.Primitives.Scheduling;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Cairn.Telemetry.Otlp;

/// <summary>Sends a node's metrics, traces and log to an OpenTelemetry collector.</summary>
/// <remarks>
/// Failure: the SDK sends from threads of its own and bounds its queues. A collector that is away loses data and delays no request.
/// </remarks>
public sealed class OtlpExport : IAsyncDisposable
{
    public const string Scope = "Cairn";

    /// <summary>Label sets of one metric: one for each of 10,000 buckets.</summary>
    private const int MostBuckets = 10_000;

    /// <summary>For one request, and for all that is left when the node stops.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private readonly OtlpOptions _options;
    private readonly ILogger _logger;
    private readonly ServiceProvider _logging;
    private readonly MeterProvider _metrics;
    private readonly TracerProvider _traces;

    /// <param name="options">Where to send.</param>
    /// <param name="node">The node's name in the layout.</param>
    /// <param name="version">The version of the program.</param>
    /// <param name="logs">Its lines are sent from now on.</param>
    public OtlpExport(OtlpOptions options, string node, string version, ILoggerFactory logs)
    {
        _options = options;
        _logger = logs.CreateLogger<OtlpExport>();
        ResourceBuilder resource = ResourceBuilder.CreateEmpty()
            .AddService("cairn", serviceVersion: version, serviceInstanceId: node)
            .AddEnvironmentVariableDetector();
        _logging = new ServiceCollection()
            .AddLogging(builder => builder.AddOpenTelemetry(log =>
            {
                log.IncludeFormattedMessage = true;
                log.SetResourceBuilder(resource).AddOtlpExporter(exporter => Aim(exporter, "logs"));
            }))
            .BuildServiceProvider();
        logs.AddProvider(_logging.GetRequiredService<ILoggerProvider>());
        _metrics = Sdk.CreateMeterProviderBuilder()
            .SetResourceBuilder(resource)
            .AddMeter(Scope)
            .AddView("cairn_bucket_*", new MetricStreamConfiguration { CardinalityLimit = MostBuckets })
            .AddOtlpExporter(exporter => Aim(exporter, "metrics"))
            .Build();
        _traces = Sdk.CreateTracerProviderBuilder()
            .SetResourceBuilder(resource)
            .AddSource(Scope)
            .SetSampler(new AlwaysOnSampler())
            .AddOtlpExporter(exporter => Aim(exporter, "traces"))
            .Build();
    }

    public OtlpInstruments Instruments { get; } = new();

    public ActivitySource Spans { get; } = new(Scope);

    /// <summary>The share of requests that become spans although their client did not ask for one.</summary>
    public int TracePercent => _options.TracePercent;

    /// <summary>Sends what is left.</summary>
    public async ValueTask DisposeAsync()
    {
        _ = await Task.WhenAll(Task.Run(_metrics.Dispose), Task.Run(_traces.Dispose), Task.Run(_logging.Dispose))
            .EndsWithinAsync(Patience, TimeProvider.System);
        Instruments.Dispose();
        Spans.Dispose();
    }

    private void Aim(OtlpExporterOptions exporter, string signal)
    {
        exporter.Protocol = OtlpExportProtocol.HttpProtobuf;
        exporter.Endpoint = new UriBuilder(_options.Address) { Path = $"{_options.Address.AbsolutePath.TrimEnd('/')}/v1/{signal}" }.Uri;
        exporter.HttpClientFactory = () => new HttpClient(new CollectorWatch(signal, _logger)) { Timeout = Patience };
    }
}
