namespace Cairn.Benchmarks.Tables;

/// <summary>Looks up all columns of a different random id each time. The baseline is DuckDB on files without filters for ids.</summary>
/// <param name="folder">Receives the files.</param>
/// <param name="duck">The baseline.</param>
/// <param name="otherProgram">Another build of Cairn as a second baseline, or null.</param>
internal sealed class IdLookups(string folder, EventRows duck, string? otherProgram)
{
    private const int WarmUps = 10;
    private const int Runs = 31;

    public async Task MeasureAsync(TablesNode node, int days)
    {
        string files = Directory.CreateDirectory(Path.Combine(folder, "lookup")).FullName;
        for (int day = 0; day < days; day++)
        {
            duck.WriteParquet(EventRows.SelectTyped(day, TablesArea.DayRows), $"{files}/{day}.parquet");
            await node.LoadAsync("events", $"{files}/{day}.parquet");
        }

        Random random = new(1);
        await CompareAsync("DuckDB", id => Cost.MeasureAsync(() => duck.Run($"FROM '{files}/*.parquet' WHERE id = '{id}'")));
        if (otherProgram is null)
        {
            return;
        }

        // Older builds load JSON much faster than Parquet.
        await using TablesNode other = await TablesNode.StartAsync(files, otherProgram);
        for (int day = 0; day < days; day++)
        {
            duck.Write($"{files}/rows.json", day, TablesArea.DayRows);
            await other.LoadAsync("events", $"{files}/rows.json");
        }

        await other.PostAsync("tables/events/compact", new { });
        await CompareAsync(otherProgram, id => FindAsync(other, id));

        async Task CompareAsync(string baseline, Func<string, Task<Cost>> find)
        {
            List<(Cost, Cost)> pairs = [];
            for (int run = 0; run < WarmUps + Runs; run++)
            {
                string id = duck.IdOf(random.NextInt64((long)days * TablesArea.DayRows));
                pairs.Add((await FindAsync(node, id), await find(id)));
            }

            Cost.Report($"one random id among {days} million rows, against {baseline}", pairs[WarmUps..]);
        }
    }

    private static Task<Cost> FindAsync(TablesNode node, string id) => Cost.MeasureAsync(node, async () =>
    {
        if (await node.QueryAsync($"SELECT * FROM events WHERE id = '{id}'") is not [[var found, ..]] || found != id)
        {
            throw new InvalidOperationException($"The lookup of {id} did not return exactly that row.");
        }
    });
}
