using System.Globalization;
using Cairn.Benchmarks.Http;
using Cairn.Benchmarks.Tables;
using Cairn.Client.S3;

namespace Cairn.Benchmarks.Tpch;

/// <summary>Runs TPC-H on tables that were created from objects, in turns with DuckDB on local copies of those objects.</summary>
internal sealed class TpchArea(TablesNode node, EventRows duck, string[] queries)
{
    private const string Bucket = "tpch";

    public static int Run(string[] args)
    {
        (double scale, int runs, bool hasTrino) = (1, 5, false);
        for (Queue<string> rest = new(args); rest.TryDequeue(out string? flag);)
        {
            hasTrino |= flag == "--trino";
            bool isValid = flag switch
            {
                "--scale" => rest.TryDequeue(out string? text) && double.TryParse(text, CultureInfo.InvariantCulture, out scale),
                "--runs" => rest.TryDequeue(out string? text) && int.TryParse(text, CultureInfo.InvariantCulture, out runs),
                _ => flag == "--trino",
            };
            if (!isValid || scale <= 0 || runs <= 0)
            {
                Console.Error.WriteLine("Usage: ./bench.sh tpch [--scale 1] [--runs 5] [--trino]");
                return 2;
            }
        }

        string folder = Directory.CreateDirectory(ServerProcess.PickFolder(Path.GetTempPath())).FullName;
        try
        {
            RunAsync(folder, scale.ToString(CultureInfo.InvariantCulture), runs, hasTrino).GetAwaiter().GetResult();
            return 0;
        }
        catch (InvalidOperationException failure)
        {
            Console.Error.WriteLine(failure.Message);
            return 1;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task RunAsync(string folder, string scale, int runs, bool hasTrino)
    {
        using EventRows duck = new();
        string[] files = await TpchPlugin.EnsureFilesAsync(scale, duck);
        await using TablesNode node = await TablesNode.StartAsync(folder);
        node.SignInAsRoot();
        TpchArea area = new(node, duck, TpchPlugin.ReadQueries());
        Console.WriteLine($"Scale {scale} was uploaded and loaded in {await TablesArea.TimeAsync(() => area.LoadAsync(files)):N0} ms.");
        await area.MeasureAsync(runs);
        if (hasTrino)
        {
            await area.CheckTrinoAsync(folder);
        }
    }

    private async Task LoadAsync(string[] files)
    {
        using S3Client store = node.OpenStore();
        await store.CreateBucketAsync(Bucket, default);
        foreach (string path in files)
        {
            string table = Path.GetFileNameWithoutExtension(path);
            await using FileStream file = File.OpenRead(path);
            await store.PutObjectAsync(Bucket, $"{table}.parquet", file, file.Length, default);
            await node.QueryAsync($"CREATE TABLE {table} AS SELECT * FROM 's3://{Bucket}/{table}.parquet'");
            duck.Run($"CREATE VIEW {table} AS FROM '{path}'");
        }
    }

    /// <summary>Each round runs all queries in order and checks their results. An additional first round warms both engines up.</summary>
    private async Task MeasureAsync(int runs)
    {
        List<(int Round, int Query, Cost Ours, Cost Limit)> costs = [];
        for (int round = 0; round <= runs; round++)
        {
            foreach ((int index, string sql) in queries.Index())
            {
                string[][] actual = [];
                List<object[]> expected = [];
                Cost ours = await Cost.MeasureAsync(node, async () => actual = await node.QueryAsync(sql));
                costs.Add((round, index + 1, ours, await Cost.MeasureAsync(() => expected = duck.ReadRows(sql))));
                TpchResults.Check($"Query {index + 1} in Cairn", expected, actual, roundsQuotients: false);
            }
        }

        foreach (var query in costs.Where(cost => cost.Round > 0).GroupBy(cost => cost.Query))
        {
            TablesArea.Report($"query {query.Key}", "ms", [.. query.Select(cost => (cost.Ours.ElapsedMs, cost.Limit.ElapsedMs))]);
        }

        (Cost, Cost)[] totals = [.. costs.GroupBy(cost => cost.Round)
            .Select(round => (Cost.Sum(round.Select(cost => cost.Ours)), Cost.Sum(round.Select(cost => cost.Limit))))];
        Cost.Report("all queries, first round", totals[..1]);
        Cost.Report("all queries", totals[1..]);
        Console.WriteLine($"All {queries.Length} results of Cairn equal those of DuckDB {duck.Run("SELECT version()")}.");
    }

    private async Task CheckTrinoAsync(string folder)
    {
        string[][][] results = await TpchPlugin.RunInTrinoAsync(node, queries, folder);
        foreach ((int index, string sql) in queries.Index())
        {
            TpchResults.Check($"Query {index + 1} in Trino", duck.ReadRows(sql), results[index], roundsQuotients: true);
        }

        Console.WriteLine($"All {queries.Length} results of Trino with two workers equal those of DuckDB.");
    }
}
