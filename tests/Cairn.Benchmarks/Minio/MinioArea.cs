using Cairn.Benchmarks.Drives;
using Cairn.Benchmarks.Http;
using Cairn.Benchmarks.Measurement;

namespace Cairn.Benchmarks.Minio;

/// <summary>Compares Cairn with MinIO, a bare prototype and optionally other stores, and prints a Markdown table.</summary>
/// <remarks>
/// Method: each setup starts the servers on empty drives, and each row warms them up. In each round, they take turns at the same
/// number of operations while the others are idle, and the order is reversed every round. A ratio is the median of the rounds' ratios
/// to MinIO.
/// Failure: a failed request ends the benchmark.
/// </remarks>
internal sealed class MinioArea(MinioOptions options)
{
    private readonly StoreColumn[] _columns = [.. StoreColumn.List(options)];

    // These lines follow the table.
    private readonly List<string> _notes = [];

    public static int Run(string[] arguments) =>
        AreaCommand.Run(arguments, MinioOptions.Usage, () => new MinioArea(MinioOptions.Parse(arguments)).RunAsync());

    private static string Describe(Workload row, List<Rate> rounds)
    {
        double rate = Spread.Of(rounds.Select(round => round.PerSecond)).Median;
        double cpuMs = Spread.Of(rounds.Select(round => round.CpuMicroseconds / 1000)).Median;
        string speed = row switch
        {
            { IsListing: true } => $"{rate * Workload.KeysPerPage:N0} keys/s",
            { SizeBytes: < 1 << 20 } => $"{rate:N0} op/s",
            _ => $"{rate * (row.SizeBytes >> 20):N0} MiB/s",
        };
        return cpuMs < 100 ? $"{speed}; {cpuMs:G3} ms" : $"{speed}; {cpuMs:N0} ms";
    }

    private static string DescribeRatio(List<Rate> rounds, List<Rate> minio)
    {
        Spread ratio = Spread.Of(rounds.Zip(minio, (own, other) => own.PerSecond / other.PerSecond));
        return $"{ratio.Median:F2}x ({ratio.Lowest:F2} to {ratio.Highest:F2})";
    }

    private static string DescribeCores(Workload row, List<Rate> rounds)
    {
        const double BytesPerSecond = 100e9 / 8;
        double cpuSeconds = Spread.Of(rounds.Select(round => round.CpuMicroseconds / 1e6)).Median;
        return $"{BytesPerSecond / row.SizeBytes * cpuSeconds:N0}";
    }

    private async Task RunAsync()
    {
        Console.WriteLine(MachineDescription.Read());
        Console.WriteLine($"Medians of {options.Rounds} rounds: rate; the servers' CPU time per operation; ratio to MinIO's rate.\n");
        Console.WriteLine($"| Row | Nodes | Pair | {string.Join(" | ", _columns.Select(column => column.Title))} |");
        Console.WriteLine($"|---|---|---|{string.Concat(_columns.Select(_ => "---|"))}");

        // A single node sends no shards, so its private pair would repeat the default one.
        IEnumerable<(StoreShape, Protection)> setups =
            from shape in options.Shapes
            from pair in options.Pairs
            where shape.Nodes > 1 || pair != Protection.Private
            where options.Rows.Any(row => row.AppliesTo(pair))
            select (shape, pair);
        foreach ((StoreShape shape, Protection pair) in setups)
        {
            await CompareAsync(shape, pair);
        }

        Console.WriteLine($"\n{string.Join('\n', _notes.Distinct())}");
    }

    private async Task CompareAsync(StoreShape shape, Protection pair)
    {
        string folder = Directory.CreateDirectory(ServerProcess.PickFolder(options.Drives)).FullName;
        Dictionary<StoreColumn, ComparedStore> stores = _columns.Where(column => column.AppliesTo(shape, pair)).ToDictionary(
            column => column, column => new ComparedStore(column.Program, column.Kind, pair, $"{folder}/{column.FolderName}"));
        try
        {
            await Task.WhenAll(stores.Values.Select(store => store.StartAsync(options.Host, shape)));
            foreach ((StoreColumn column, ComparedStore store) in stores.Where(store => store.Key.Kind != StoreKind.Prototype))
            {
                _notes.Add($"- Nodes {shape.Name}: {column.Title} has {await store.ReadRedundancyAsync(shape)}.");
            }

            foreach (Workload row in options.Rows.Where(row => row.AppliesTo(pair)))
            {
                StoreColumn[] columns = [.. _columns.Where(column => stores.GetValueOrDefault(column)?.CanRun(row) == true)];
                ComparedStore[] running = [.. columns.Select(column => stores[column])];
                List<Rate>[] rounds = await MeasureAsync(await PrepareAsync(row, shape, running), running);
                IEnumerable<string> cells = _columns.Select(column => Array.IndexOf(columns, column) switch
                {
                    < 0 => "",
                    0 => Describe(row, rounds[0]),
                    int own => $"{Describe(row, rounds[own])}; {DescribeRatio(rounds[own], rounds[0])}",
                });
                Console.WriteLine($"| {row.Name} | {shape.Name} | {pair} | {string.Join(" | ", cells)} |");
                if (row.SizeBytes == 64 << 20)
                {
                    string cores = string.Join(", ", columns.Zip(rounds, (column, own) => $"{column.Title} {DescribeCores(row, own)}"));
                    _notes.Add($"- Cores of all nodes for 100 Gbit/s of {row.Name} (nodes {shape.Name}, {pair}): {cores}. "
                        + "This is computed from the CPU time, not measured.");
                }
            }
        }
        finally
        {
            foreach (ComparedStore store in stores.Values)
            {
                await store.DisposeAsync();
            }

            Directory.Delete(folder, recursive: true);
        }
    }

    /// <returns>The row with the number of operations that the options ask for.</returns>
    private async Task<Workload> PrepareAsync(Workload row, StoreShape shape, ComparedStore[] stores)
    {
        if (!row.IsListing)
        {
            return row.Scale(options.Percent);
        }

        ListedKeys.CheckSpace(options.Drives, shape, options.Keys);
        foreach (ComparedStore store in stores)
        {
            await ListedKeys.FillAsync(store, shape, options.Keys);
        }

        _notes.Add($"- A round of the row list reads {options.Keys:N0} keys. Its CPU time is for one page of {Workload.KeysPerPage:N0}.");
        return row with { Operations = options.Keys / Workload.KeysPerPage };
    }

    /// <returns>The rounds of each store.</returns>
    private async Task<List<Rate>[]> MeasureAsync(Workload row, ComparedStore[] stores)
    {
        foreach (ComparedStore store in stores)
        {
            await store.WarmUpAsync(row, options.WarmUpSeconds);
        }

        List<Rate>[] columns = [.. stores.Select(_ => new List<Rate>())];
        int[] order = [.. Enumerable.Range(0, stores.Length)];
        for (int round = 0; round < options.Rounds; round++)
        {
            foreach (int column in order)
            {
                columns[column].Add(await stores[column].MeasureAsync(row));
            }

            Array.Reverse(order);
        }

        return columns;
    }
}
