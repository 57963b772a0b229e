using System.Text.Json.Nodes;
using DuckDB.NET.Data;

namespace Cairn.Benchmarks.Tables;

/// <summary>Events with 20 columns, and the DuckDB in this process that makes them and is the limit.</summary>
internal sealed class EventRows : IDisposable
{
    /// <summary>In SQL that all compared databases take. Needed selects the column chunks without which there is no answer.</summary>
    public static readonly (string Name, string Sql, string Needed)[] Queries =
    [
        ("scan and filter", "SELECT count(*), sum(bytes_out) FROM events WHERE status = 500 AND latency_ms > 100",
            "path_in_schema IN ('bytes_out', 'status', 'latency_ms')"),
        ("group by two texts", "SELECT event_type, country, count(*) c, avg(latency_ms) FROM events GROUP BY 1, 2 ORDER BY c DESC LIMIT 5",
            "path_in_schema IN ('event_type', 'country', 'latency_ms')"),
        ("group by tenant", "SELECT tenant_id, count(*) c, sum(amount) FROM events GROUP BY 1 ORDER BY c DESC LIMIT 10",
            "path_in_schema IN ('tenant_id', 'amount')"),
        ("an hour of a tenant",
            "SELECT * FROM events WHERE \"timestamp\" BETWEEN '2026-11-02 10:00:00' AND '2026-11-02 11:00:00' AND tenant_id = 77",
            GroupsBetween("2026-11-02 10:00:00", "2026-11-02 11:00:01")),
        ("one id", "SELECT * FROM events WHERE id = 'c4ca4238a0b923820dcc'",
            $"path_in_schema = 'id filter' OR {GroupsBetween("2026-11-01 00:00:00", "2026-11-01 00:00:01")}"),
    ];

    private const string Id = "left(md5(i::TEXT), 20)";

    private readonly DuckDBConnection _connection = new("DataSource=:memory:");

    public EventRows()
    {
        _connection.Open();
        Run("SET TimeZone = 'UTC'; SET parquet_metadata_cache = true; SET enable_external_file_cache = false");
    }

    /// <summary>Selects the events of a day with the types that are usual in Parquet files.</summary>
    public static string SelectTyped(int day, int rows) => $"""
        SELECT * REPLACE ("timestamp"::TIMESTAMP::TIMESTAMPTZ AS "timestamp", tenant_id::BIGINT AS tenant_id, user_id::BIGINT AS user_id,
            latency_ms::BIGINT AS latency_ms, bytes_out::BIGINT AS bytes_out) FROM ({Select(day, rows)})
        """;

    /// <summary>Converts a JSON line to a record of the row API.</summary>
    public static string ToRecord(string line)
    {
        JsonObject record = new() { ["payload"] = JsonNode.Parse(line) };
        foreach (string name in (string[])["id", "timestamp"])
        {
            record["payload"]!.AsObject().Remove(name, out JsonNode? value);
            record[name] = value?.DeepClone();
        }

        return record.ToJsonString();
    }

    public string IdOf(long row) => (string)Run($"SELECT {Id} FROM (SELECT {row} i)")!;

    /// <summary>Writes the events of a day as JSON lines.</summary>
    public void Write(string path, int day, int rows) => Run($"COPY ({Select(day, rows)}) TO '{path}' (FORMAT json)");

    public void WriteParquet(string select, string path) => Run($"COPY ({select}) TO '{path}' (FORMAT parquet, COMPRESSION zstd)");

    public void Copy(string from, string to) => WriteParquet($"FROM {from} ORDER BY \"timestamp\"", to);

    public List<object[]> ReadRows(string sql)
    {
        using DuckDBCommand command = _connection.CreateCommand();
        command.CommandText = sql;
        using DuckDBDataReader reader = command.ExecuteReader();
        List<object[]> rows = [];
        while (reader.Read())
        {
            rows.Add(new object[reader.FieldCount]);
            reader.GetValues(rows[^1]);
        }

        return rows;
    }

    /// <returns>The first value of the first row, if any.</returns>
    public object? Run(string sql)
    {
        using DuckDBCommand command = _connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }

    public void Dispose() => _connection.Dispose();

    private static string Select(int day, int rows) => $$"""
        SELECT {{Id}} AS id,
            strftime(TIMESTAMP '2026-11-01' + to_days({{day}}) + to_microseconds(i % {{rows}} * (86400000000 // {{rows}})),
                '%Y-%m-%dT%H:%M:%S.%fZ') AS "timestamp",
            a % 1000 AS tenant_id, b % 5000000 AS user_id, 'event' || a // 7 % 12 AS event_type, 'c' || b // 3 % 50 AS country,
            'device' || a // 11 % 5 AS device, 'https://example.org/page/' || b // 5 % 20000 AS url,
            'https://example.com/from/' || a // 13 % 500 AS referrer, [200, 200, 200, 404, 500][1 + (a // 17 % 5)::INT] AS status,
            b // 19 % 400 AS latency_ms, a // 23 % 100000 AS bytes_out, b // 29 % 10000 / 100 AS amount, a // 31 % 20 = 0 AS is_bot,
            a // 37 % 18000 / 100 - 90 AS lat, b // 41 % 36000 / 100 - 180 AS lon, 's' || i // 20 AS session_id,
            {'plan': b // 43 % 4, 'beta': a // 47 % 2 = 0} AS attrs, i % 16 AS shard, b // 53 % 1000 / 1000 AS score
        FROM (SELECT i, hash(i) a, hash(-i) b FROM range({{(long)day * rows}}, {{(day + 1L) * rows}}) t(i))
        """;

    private static string GroupsBetween(string first, string last) => "(file_name, row_group_id) IN (SELECT (file_name, row_group_id) "
        + $"FROM chunks WHERE path_in_schema = 'timestamp' AND stats_max_value >= '{first}' AND stats_min_value <= '{last}')";
}
