namespace Cairn.Benchmarks.Tables;

/// <summary>Imports Parquet files of several shapes. The baseline is DuckDB, which rewrites each file without sorting it.</summary>
internal sealed class ParquetImports(string folder, EventRows duck)
{
    private const int Rows = 300_000;
    private const int WarmUps = 2;
    private const int Runs = 5;

    private static readonly (string Name, string Select)[] Shapes =
    [
        ("in time order", "FROM events"),
        ("without ids and timestamps", "SELECT * EXCLUDE (id, \"timestamp\") FROM events"),
        ("in random order", "FROM events ORDER BY id"),
        ("in random order over 30 days", "SELECT * REPLACE (\"timestamp\" + to_days(user_id::INT % 30) AS \"timestamp\") FROM events"),
    ];

    public async Task MeasureAsync(TablesNode node)
    {
        string file = Path.Combine(folder, "import.parquet");
        foreach ((int index, (string name, string select)) in Shapes.Index())
        {
            duck.WriteParquet($"WITH events AS ({EventRows.SelectTyped(0, Rows)}) {select}", file);
            List<(Cost, Cost)> pairs = [];
            for (int run = 0; run < WarmUps + Runs; run++)
            {
                pairs.Add((await Cost.MeasureAsync(node, () => node.LoadAsync($"shape{index}_{run}", file)),
                    await Cost.MeasureAsync(() => duck.WriteParquet($"FROM '{file}'", $"{file}.copy"))));
            }

            Cost.Report($"import of {Rows:N0} rows {name}", pairs[WarmUps..]);
        }
    }
}
