using System.Collections.Concurrent;
using System.Diagnostics;
using Cairn.Tables;
using Cairn.Tables.Log;
using Cairn.Telemetry.Metrics;

namespace Cairn.TablesApi.Metrics;

/// <summary>The metrics of a node's tables, under the names that MinIODB's dashboards use.</summary>
/// <remarks>Invariant: no caller can make labels grow without bound. Only a call that succeeded gives a table a label of its own.</remarks>
internal sealed class TableMetrics
{
    public const string OtherTables = "_other";

    /// <summary>Further tables share one label.</summary>
    private const int MaxTables = 100;

    private static readonly TimeSpan SlowQuery = TimeSpan.FromSeconds(1);

    private readonly List<Series> _all = [];
    private readonly ConcurrentDictionary<string, bool> _tables = new();
    private readonly long _start = Stopwatch.GetTimestamp();
    private readonly Series _http, _httpTime, _grpc, _grpcTime, _store, _storeTime;
    private readonly Series _queries, _queryTime, _slowQueries, _hits, _misses;
    private readonly Series _writes, _writeTime, _writeBytes, _writeRows, _folds, _foldTime, _foldRows, _foldBytes, _failures;
    private long _pendingRows;

    public TableMetrics()
    {
        _http = Counter("http_requests", "REST requests.", "method", "endpoint", "status_code");
        _httpTime = Histogram("http_request", "Duration of REST requests.", "method", "endpoint");
        _grpc = Counter("grpc_requests", "gRPC calls.", "method", "status");
        _grpcTime = Histogram("grpc_request", "Duration of gRPC calls.", "method");
        _store = Counter("minio_operations", "Calls to the object store that holds the tables.", "operation", "status");
        _storeTime = Histogram("minio_operation", "Duration of calls to the object store that holds the tables.", "operation");
        _queries = Counter("queries", "SQL statements.", "type", "status");
        _queryTime = Histogram(
            "query", "Duration of SQL statements, labeled with the first table in each statement.", "query_type", "table");
        _slowQueries = Counter("slow_queries", "Statements that took more than a second.", "table");
        _hits = Counter("cache_hits", "Statements served from the result cache.");
        _misses = Counter("cache_misses", "Statements that missed the result cache and were executed.");
        _writes = Counter("writes", "Requests that write rows.", "table", "status");
        _writeTime = Histogram("write", "Time until the rows of a write request are durable.", "table");
        _writeBytes = Counter("write_bytes", "Bytes of payload written.", "table");
        _writeRows = Counter("write_records", "Rows written.", "table");
        _folds = Counter("flushes", "Flushes of a table's log to Parquet.", "table", "trigger", "status");
        _foldTime = Histogram("flush", "Duration of flushes.", "table");
        _foldRows = Counter("flush_records", "Rows flushed to Parquet.", "table");
        _foldBytes = Counter("flush_bytes", "Bytes in the files written by flushes.", "table");
        _failures = Counter("background_failures", "Failed steps of background work. They are retried.");
    }

    public IReadOnlyList<Series> All => _all;

    public IEnumerable<Series> WithoutTableNames => _all.Select(series => series.Merge("table", OtherTables));

    public TimeSpan Uptime => Stopwatch.GetElapsedTime(_start);

    public long PendingRows => Volatile.Read(ref _pendingRows);

    private double HitRate => _hits.Total / Math.Max(1.0, _hits.Total + _misses.Total);

    public void CountRequest(string method, string endpoint, int status, TimeSpan duration)
    {
        _http.Add(1, method, endpoint, status == 200 ? "200" : $"{status}");
        _httpTime.Add(duration, method, endpoint);
    }

    public void CountGrpcCall(string method, string status, TimeSpan duration)
    {
        _grpc.Add(1, method, status);
        _grpcTime.Add(duration, method);
    }

    public void CountStoreCall(string operation, bool isSuccess, TimeSpan duration)
    {
        _store.Add(1, operation, StatusOf(isSuccess));
        _storeTime.Add(duration, operation);
    }

    /// <summary>Counts a statement. Null for isCached means that it failed.</summary>
    public void CountQuery(string kind, string? table, bool? isCached, TimeSpan duration)
    {
        string label = table is null ? "" : LabelOf(table, exists: true);
        _queries.Add(1, kind, StatusOf(isCached is not null));
        _queryTime.Add(duration, kind, label);
        _slowQueries.Add(duration > SlowQuery ? 1 : 0, label);
        (isCached == true ? _hits : _misses).Add(isCached is null ? 0 : 1);
    }

    public void AddPending(int rows) => Interlocked.Add(ref _pendingRows, rows);

    public void CountWrite(string table, bool isSuccess, long rows, long sizeBytes, TimeSpan duration)
    {
        string label = LabelOf(table, isSuccess);
        _writes.Add(1, label, StatusOf(isSuccess));
        _writeTime.Add(duration, label);
        _writeRows.Add(rows, label);
        _writeBytes.Add(sizeBytes, label);
    }

    public void CountFlush(FlushReport fold)
    {
        string label = LabelOf(fold.Table, exists: true);
        _folds.Add(1, label, fold.Trigger, StatusOf(fold.IsSuccess));
        _foldTime.Add(fold.Duration, label);
        _foldRows.Add(fold.IsSuccess ? fold.Rows : 0, label);
        _foldBytes.Add(fold.IsSuccess ? fold.SizeBytes : 0, label);
    }

    public void CountFailure() => _failures.Add(1);

    /// <summary>The figures of the JSON route for metrics.</summary>
    public Dictionary<string, double> Summarize() => new()
    {
        ["queries_total"] = _queries.Total,
        ["slow_queries_total"] = _slowQueries.Total,
        ["average_query_seconds"] = AverageOf(_queryTime),
        ["cache_hit_rate"] = HitRate,
        ["writes_total"] = _writes.Total,
        ["write_records_total"] = _writeRows.Total,
        ["average_write_seconds"] = AverageOf(_writeTime),
        ["flushes_total"] = _folds.Total,
    };

    public Dictionary<string, long> SummarizeStore() => new() { ["operations_total"] = _store.Total };

    /// <summary>The metrics that go up and down. A value that is not known now is null.</summary>
    public IEnumerable<(MetricFamily Family, double? Value)> ReadGauges(
        LogBacklog backlog, bool isHealthy, (int All, int Running)? nodes, int stuckTables) =>
    [
        Gauge("cache_hit_rate", "Fraction of statements served from the result cache since startup.", HitRate),
        Gauge("pending_writes", "Rows that were received in write requests and are not acknowledged yet.", PendingRows),
        Gauge(
            "buffer_size", "Rows waiting to be flushed to Parquet by this node. They are already durable in the table logs.", backlog.Rows),
        Gauge("buffer_size_bytes", "Total size of the logs of all tables.", backlog.SizeBytes),
        Gauge("stuck_tables", "Tables whose flush or maintenance keeps failing on this node.", stuckTables),
        Gauge("health_check_status", "1 if this node reports itself healthy, otherwise 0.", isHealthy ? 1 : 0),
        Gauge("cluster_nodes_total", "Nodes that have served these tables recently.", nodes?.All),
        Gauge("cluster_nodes_healthy", "Nodes currently serving these tables.", nodes?.Running),
        Gauge("system_uptime_seconds", "Time since this node started.", Uptime.TotalSeconds),
        Gauge("memory_usage_bytes", "Resident memory of this process, excluding its SQL workers.", Environment.WorkingSet),
    ];

    private static (MetricFamily, double?) Gauge(string name, string help, double? value) =>
        (new MetricFamily("miniodb_" + name, MetricKind.Gauge, help), value);

    private static double AverageOf(Series durations) => TimeSpan.FromTicks(durations.Total).TotalSeconds / Math.Max(1, durations.Count);

    private static string StatusOf(bool isSuccess) => isSuccess ? "success" : "error";

    private string LabelOf(string table, bool exists)
    {
        if (exists && !_tables.ContainsKey(table) && _tables.Count < MaxTables)
        {
            _tables.TryAdd(table, true);
        }

        return _tables.ContainsKey(table) ? table : OtherTables;
    }

    private Series Counter(string name, string help, params string[] labels) =>
        Keep(new Series($"miniodb_{name}_total", MetricKind.Counter, help, labels));

    private Series Histogram(string name, string help, params string[] labels) =>
        Keep(new Series($"miniodb_{name}_duration_seconds", MetricKind.Histogram, help, labels));

    private Series Keep(Series series)
    {
        _all.Add(series);
        return series;
    }
}
