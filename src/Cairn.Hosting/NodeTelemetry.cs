using Cairn.Admin.Calls;
using Cairn.Admin.Metrics;
using Cairn.Admin.Metrics.History;
using Cairn.Admin.Operations;
using Cairn.Telemetry.History;
using Cairn.Telemetry.Otlp;

namespace Cairn.Hosting;

/// <summary>What a node does with its metrics without being asked: it records their history, and sends them to a collector.</summary>
public sealed class NodeTelemetry : IAsyncDisposable
{
    private readonly ApiParts _parts;
    private readonly AdminServices _services;
    private readonly HistoryRecorder _history;
    private OtlpExport? _export;

    internal NodeTelemetry(ApiParts parts, AdminServices services)
    {
        _parts = parts;
        _services = services;
        _history = new HistoryRecorder(services.Metrics, parts.Store.GetNodeDocument(SavedHistory.FileName), parts.Time);
        GetMetricHistory.Topic.Answer(services.Questions, async (range, token) => await Task.Run(() => _history.Rings.Get(range), token));
    }

    /// <param name="otlp">Null: there is no collector.</param>
    public void Start(OtlpOptions? otlp)
    {
        _parts.Store.Jobs.Start("metrics", _history.StepAsync);
        if (otlp is not null)
        {
            _export = new OtlpExport(otlp, _parts.Cluster.OwnNode, _parts.Cluster.Version, _parts.Logs);
            _export.Instruments.Observe(
                () => VerdictSource.ReadWithMetricsAsync(_services, _parts.Time, CancellationToken.None), CairnExposition.Write);
            _services.Metrics.Requests.Otlp = _export;
        }
    }

    /// <summary>Saves and sends what is left. The store must still be open.</summary>
    public async ValueTask DisposeAsync()
    {
        await _history.SaveAsync();
        await (_export?.DisposeAsync() ?? ValueTask.CompletedTask);
    }
}
