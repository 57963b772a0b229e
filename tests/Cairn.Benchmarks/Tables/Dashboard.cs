namespace Cairn.Benchmarks.Tables;

/// <summary>A year of events with random keys, and the queries of a dashboard on them.</summary>
internal static class Dashboard
{
    /// <summary>The last day has this many rows at every size, so that the queries for it touch the same rows.</summary>
    public const int RecentRows = 24_000;

    public const string Columns = "id VARCHAR PRIMARY KEY, timestamp TIMESTAMPTZ, user_id BIGINT, kind VARCHAR, "
        + "page VARCHAR, country VARCHAR, amount DOUBLE, latency_ms BIGINT";

    /// <summary>In SQL that DuckDB and ClickHouse both take. The key is that of the event with the number 7.</summary>
    public static readonly (string Name, string Sql)[] Queries =
    [
        ("count", "SELECT count(*) FROM events"),
        ("last hour", "SELECT count(*), avg(latency_ms) FROM events WHERE \"timestamp\" > now() - INTERVAL 1 HOUR"),
        ("last day by hour", "SELECT date_trunc('hour', \"timestamp\") h, count(*) FROM events "
            + "WHERE \"timestamp\" > now() - INTERVAL 1 DAY GROUP BY 1 ORDER BY 1"),
        ("top pages", "SELECT page, count(*) c FROM events GROUP BY 1 ORDER BY c DESC LIMIT 10"),
        ("daily users", "SELECT date_trunc('day', \"timestamp\") d, count(DISTINCT user_id) FROM events "
            + "WHERE \"timestamp\" > now() - INTERVAL 30 DAY GROUP BY 1 ORDER BY 1"),
        ("newest rows", "SELECT * FROM events ORDER BY \"timestamp\" DESC LIMIT 20"),
        ("one user", "SELECT count(*), sum(amount) FROM events WHERE user_id = 77"),
        ("one key", "SELECT * FROM events WHERE id = '8f14e45fceea167a5a36dedd4bea2543'"),
        ("a year's sum", "SELECT country, sum(amount) FROM events GROUP BY 1"),
        ("median", "SELECT median(latency_ms) FROM events"),
        ("funnel", "SELECT count(*) FROM (SELECT user_id FROM events WHERE kind IN ('view', 'buy') GROUP BY 1 "
            + "HAVING max(CASE WHEN kind = 'buy' THEN \"timestamp\" END) > min(CASE WHEN kind = 'view' THEN \"timestamp\" END))"),
    ];

    /// <summary>Selects the events numbered from first to below end. SQL gives each number i its key and its age in seconds.</summary>
    public static string Select(long first, long end, string age, string key = "i") => $"""
        SELECT md5(({key})::TEXT) AS id, now() - to_microseconds((({age}) * 1e6)::BIGINT) AS "timestamp", (a % 200000)::BIGINT AS user_id,
            ['view', 'view', 'view', 'click', 'cart', 'buy'][1 + (b % 6)::INT] AS kind, '/page/' || a // 7 % 5000 AS page,
            'c' || b // 7 % 50 AS country, b // 29 % 10000 / 100 AS amount, (a // 19 % 400)::BIGINT AS latency_ms
        FROM (SELECT i, hash(i) a, hash(-i) b FROM range({first}, {end}) t(i))
        """;
}
