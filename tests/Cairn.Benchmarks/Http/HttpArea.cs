using System.Globalization;
using Cairn.Benchmarks.Http.Rows;

namespace Cairn.Benchmarks.Http;

/// <summary>Nodes from outside: <c>http [row...] [options]</c>, each row with its limit beside it.</summary>
internal static class HttpArea
{
    /// <summary>In both lists, because it works with and without --against.</summary>
    private static readonly StartupRow Startup = new();

    /// <summary>Runs only if it is named, because it takes half of the free disk.</summary>
    private static readonly GrowthRow DiskGrowth = new(fillsDisk: true);

    private static readonly IReadOnlyList<IHttpRow> Rows =
    [
        new RatioRow("small-put", "put", "4KiB", 64, Bar: 0.40),
        new RatioRow("small-overwrite", "put", "4KiB", 64, Bar: 0) { Overwrites = true },
        new RatioRow("small-get", "get", "4KiB", 64, Bar: 0.55),
        new RatioRow("head", "head", "4KiB", 64, Bar: 0.60),
        new RatioRow("large-get", "get", "64MiB", 4, Bar: 0.50) { IsInMemory = true },
        new LargePutRow(),
        new MultipartPutRow(),
        new EncryptedRow("encrypted-put", "put", Clients: 1),
        new EncryptedRow("encrypted-get", "get", Clients: 1),
        new EncryptedRow("encrypted-gets", "get", Clients: 4),
        new EncryptedRow("encrypted-secure-put", "put", Clients: 4) { IsSecure = true },
        new EncryptedRow("encrypted-secure-gets", "get", Clients: 4) { IsSecure = true },
        new ChangeLogRow(),
        new ListingRow(),
        new MemoryRow(),
        new StartRow(),
        Startup,
        new WarmUpRow("first-puts", "put"),
        new WarmUpRow("first-gets", "get"),
        new GrowthRow(fillsDisk: false),
        DiskGrowth,
        new ClusterRow("cluster-put", "put"),
        new ClusterRow("cluster-get", "get"),
        new CountsRow(),
        new WidthRow(),
        new DegradedRow(),
        new RebuildRow(),
        new RecodeRow(),
        new TenantsRow(),
    ];

    private static readonly IReadOnlyList<IHttpRow> CostRows =
    [
        new CostRow("small-put", new NodeLoad("put", 4 << 10, Clients: 64, Objects: 50_000)),
        new CostRow("small-get", new NodeLoad("get", 4 << 10, Clients: 64, Objects: 10_000)),
        new CostRow("large-put", new NodeLoad("put", 64 << 20, Clients: 4, Objects: 24)),
        new CostRow("large-get", new NodeLoad("get", 64 << 20, Clients: 4, Objects: 8)),
        new CostRow("multipart-put", new NodeLoad("put", 64 << 20, Clients: 8, Objects: 24) { PartBytes = 16 << 20 }),
        new WarmCostRow("warm-put", "put"),
        new WarmCostRow("warm-get", "get"),
        new WarmCostRow("warm-large-put", "put", IsLarge: true),
        new WarmCostRow("warm-large-get", "get", IsLarge: true),
        Startup,
    ];

    private static string Usage =>
        $"""
        Usage: http [row...] [--runs 5] [--seconds 5] [--keys 1000000] [--nodes 4] [--drives folder] [--json file]
        Rows: {string.Join(", ", Rows.Select(row => row.Name))}.
        --stored-mib is the amount of data in the row recode (2048).
        --max-keys limits the objects of the row growth-4k (at least 20000). That row runs only if it is named.
        --drives is where the nodes keep their data; rows that measure the processor use /dev/shm whatever it says.

        Usage: http [row...] --file-system ext4,xfs,tmpfs [--against program] [--runs 5] [--warm-up 20] [--json file]
        Rows: {string.Join(", ", CostRows.Select(row => row.Name))}; with the processor time of the node for an operation.
        ext4 and xfs are made on four loop devices in memory, which takes root and 10 GiB of free memory.
        --against measures another build of cairn as well: --runs 12 are 12 pairs, which take turns in who is first.
        --warm-up is for how many seconds each node is under load before it is measured.

        Without a row all are measured; without a row and options of the second kind, those of both kinds.
        """;

    public static int Run(string[] args)
    {
        if (args is ["bare", var port, var size])
        {
            BareServer.RunAsync(ParseInt(port), ParseInt(size)).GetAwaiter().GetResult();
            return 0;
        }

        HttpSettings? settings = HttpSettings.Parse(args, out List<string> names);
        IReadOnlyList<IHttpRow> rows = settings is { FileSystems: not null } or { Against: not null } ? CostRows
            : names.Count > 0 ? Rows
            : [.. Rows.Union(CostRows).Except([DiskGrowth])];
        IHttpRow[] chosen = [.. rows.Where(row => names.Count == 0 || names.Contains(row.Name))];
        if (settings is null || names.Any(name => rows.All(row => row.Name != name)))
        {
            Console.Error.WriteLine(Usage);
            return 2;
        }

        using var children = new ChildProcesses();
        var report = new HttpReport();
        foreach (IHttpRow row in chosen)
        {
            Console.Error.WriteLine($"== {row.Name}: {row.Description}");
            try
            {
                foreach (HttpFigure figure in row.MeasureAsync(settings).GetAwaiter().GetResult())
                {
                    report.Add(figure);
                }
            }
            catch (Exception) when (ChildProcesses.IsInterrupted)
            {
                // The row was waiting for a process that has been ended.
            }

            if (ChildProcesses.IsInterrupted)
            {
                Console.Error.WriteLine("Interrupted; drives and mounts are removed.");
                return 130;
            }
        }

        return report.Finish(settings.JsonPath);
    }

    private static int ParseInt(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
