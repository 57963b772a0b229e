using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cairn.Client.S3;

namespace Cairn.Client.Admin;

// The parameters of a query are those of docs/reference/admin-api.md.
public sealed partial class AdminClient
{
    /// <summary>The requests of all nodes as they end. The nodes trace once the first event has arrived.</summary>
    /// <exception cref="AdminException">Also when the server ends the stream, with its reason.</exception>
    public IAsyncEnumerable<TraceReport> TraceAsync(IEnumerable<(string Name, string Value)> query, CancellationToken cancellationToken) =>
        ReadEventsAsync(Query(AdminPaths.Trace, query), DiagnosticJson.Default.TraceReport, cancellationToken);

    /// <summary>The latest entries of the logs of all nodes.</summary>
    public Task<LogReport> GetLogAsync(IEnumerable<(string Name, string Value)> query, CancellationToken cancellationToken) =>
        SendAsync(Query(AdminPaths.Log, query), DiagnosticJson.Default.LogReport, cancellationToken);

    /// <summary>The latest entries, and then the new ones.</summary>
    /// <exception cref="AdminException">Also when the server ends the stream, with its reason.</exception>
    public IAsyncEnumerable<LogReport> FollowLogAsync(
        IEnumerable<(string Name, string Value)> query, CancellationToken cancellationToken) =>
        ReadEventsAsync(Query(AdminPaths.Log, query).With("follow", "true"), DiagnosticJson.Default.LogReport, cancellationToken);

    /// <summary>A page of the audit files of all nodes.</summary>
    public Task<AuditReport> GetAuditAsync(IEnumerable<(string Name, string Value)> query, CancellationToken cancellationToken) =>
        SendAsync(Query(AdminPaths.Audit, query), DiagnosticJson.Default.AuditReport, cancellationToken);

    /// <summary>The settings of all nodes, without secrets.</summary>
    public Task<SettingsReport> GetSettingsAsync(CancellationToken cancellationToken) =>
        SendAsync(Request(HttpMethod.Get, AdminPaths.Settings), DiagnosticJson.Default.SettingsReport, cancellationToken);

    /// <summary>Changes a setting of running nodes until they restart.</summary>
    /// <param name="name">Its variable, such as CAIRN_LOG_LEVEL.</param>
    /// <param name="value">Null: the value that each node was started with.</param>
    /// <param name="node">Null: all nodes.</param>
    /// <param name="cancellationToken">Some nodes may have the value already.</param>
    /// <returns>The settings of the nodes that took it.</returns>
    public Task<SettingsReport> ChangeSettingAsync(string name, string? value, string? node, CancellationToken cancellationToken)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(new SettingChange(value), DiagnosticJson.Default.SettingChange);
        S3Request request = Request(HttpMethod.Put, AdminPaths.Setting + name, body);
        return SendAsync(node is null ? request : request.With("node", node), DiagnosticJson.Default.SettingsReport, cancellationToken);
    }

    /// <summary>One drive, as all nodes see it.</summary>
    public Task<DriveReport> GetDriveAsync(string id, CancellationToken cancellationToken) =>
        SendAsync(Request(HttpMethod.Get, AdminPaths.Drive + id), DiagnosticJson.Default.DriveReport, cancellationToken);

    /// <summary>Formats the empty replacement at a drive's path. The rebuild continues in the background.</summary>
    /// <remarks>The drive keeps its ID. After cancellation, the replacement may still take place.</remarks>
    /// <exception cref="AdminException">DriveNotReplaced if the path is not empty, or a rebuild is impossible.</exception>
    public Task ReplaceDriveAsync(string id, CancellationToken cancellationToken) =>
        SendAloneAsync(Request(HttpMethod.Post, AdminPaths.DriveReplacement).With("id", id), cancellationToken);

    /// <summary>When the access keys of the caller's account were last used.</summary>
    public Task<KeyUsageReport> GetKeyUsageAsync(CancellationToken cancellationToken) =>
        SendAsync(Request(HttpMethod.Get, AdminPaths.KeysUsage), DiagnosticJson.Default.KeyUsageReport, cancellationToken);

    /// <summary>Whether the store can do without a node now.</summary>
    public Task<RestartReport> GetRestartTurnAsync(CancellationToken cancellationToken) =>
        SendAsync(Request(HttpMethod.Get, AdminPaths.RestartTurn), DiagnosticJson.Default.RestartReport, cancellationToken);

    /// <summary>Has any node leave, for its supervisor to start it again.</summary>
    /// <exception cref="AdminException">RestartMustWait while the store cannot do without a node.</exception>
    public Task<RestartReceipt> RestartInTurnAsync(string node, CancellationToken cancellationToken) => SendAsync(
        Request(HttpMethod.Post, AdminPaths.RestartTurn).With("node", node), AdminJson.Default.RestartReceipt, cancellationToken);

    /// <summary>Examines all nodes and their machines; changes nothing.</summary>
    public Task<DoctorReport> GetDoctorAsync(CancellationToken cancellationToken) =>
        SendAsync(Request(HttpMethod.Get, AdminPaths.Doctor), DiagnosticJson.Default.DoctorReport, cancellationToken);

    /// <summary>Measures the latency and throughput between all nodes, which fills each link briefly. Requires admin:OBDInfo.</summary>
    /// <param name="onProgress">Called about twice a second until the report is ready. It may be null.</param>
    /// <param name="cancellationToken">Stops the measurement on all nodes.</param>
    /// <exception cref="AdminException">MeasurementInProgress if another measurement is running.</exception>
    public async Task<NetworkReport> MeasureNetworkAsync(Action<NetworkProgress>? onProgress, CancellationToken cancellationToken)
    {
        S3Request request = Request(HttpMethod.Post, AdminPaths.NetworkMeasure);
        await foreach (NetworkProgress progress in ReadEventsAsync(request, DiagnosticJson.Default.NetworkProgress, cancellationToken))
        {
            if (progress.Report is { } report)
            {
                return report;
            }

            onProgress?.Invoke(progress);
        }

        throw new HttpRequestException("The stream ended without a report.");
    }

    private static S3Request Query(string path, IEnumerable<(string Name, string Value)> query) =>
        query.Aggregate(Request(HttpMethod.Get, path), (request, parameter) => request.With(parameter.Name, parameter.Value));

    private async IAsyncEnumerable<T> ReadEventsAsync<T>(
        S3Request request, JsonTypeInfo<T> type, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // A stream has an event every few seconds even while nodes are silent, so the stall timeout suits it.
        using HttpResponseMessage response = await SendAsync(request, isStreamed: true, cancellationToken);
        await using Stream body = await response.Content.ReadAsStreamAsync(cancellationToken);
        await using IAsyncEnumerator<SseItem<string>> events =
            SseParser.Create(body).EnumerateAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
        while (true)
        {
            T? document;
            try
            {
                document = !await events.MoveNextAsync() ? default
                    : events.Current.EventType == "end" ? throw AdminException.FromEvent(events.Current.Data)
                    : JsonSerializer.Deserialize(events.Current.Data, type);
            }
            catch (Exception failure) when (failure is IOException or JsonException or OperationCanceledException)
            {
                cancellationToken.ThrowIfCancellationRequested();
                document = default;
            }

            yield return document ?? throw new HttpRequestException("The stream was interrupted: the node or its connection failed.");
        }
    }
}
