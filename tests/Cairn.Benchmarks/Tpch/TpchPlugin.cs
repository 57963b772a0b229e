using System.Diagnostics;
using System.IO.Compression;
using System.Text.Json;
using System.Text.RegularExpressions;
using Cairn.Benchmarks.Http;
using Cairn.Benchmarks.Tables;

namespace Cairn.Benchmarks.Tpch;

/// <summary>Takes the data and the queries of TPC-H from Trino's plugin, and runs queries in Trino.</summary>
internal static partial class TpchPlugin
{
    private const int QueryCount = 22;

    private static readonly string Root = RepositoryRoot.Find();
    private static readonly string Home = $"{Root}/artifacts/programs/trino";
    private static readonly string Jars = $"{Home}/opt/trino-server/plugin/tpch";
    private static readonly string Generator = $"{Root}/tests/Cairn.Benchmarks/Tpch/Generate.java";

    /// <summary>Query 15 defines a view, which becomes a WITH clause so that every query is one statement.</summary>
    public static string[] ReadQueries()
    {
        using ZipArchive jar = ZipFile.OpenRead(Directory.GetFiles(Jars, "tpch-*.jar").Single());
        return [.. Enumerable.Range(1, QueryCount).Select(number =>
        {
            using StreamReader text = new(jar.GetEntry($"io/trino/tpch/queries/q{number}.sql")!.Open());
            return View().Replace(text.ReadToEnd(), "WITH $1 AS ($2)").TrimEnd().TrimEnd(';');
        })];
    }

    /// <summary>Returns one Parquet file for each table. The files are generated once and kept in artifacts/tpch.</summary>
    public static async Task<string[]> EnsureFilesAsync(string scale, EventRows duck)
    {
        string folder = $"{Root}/artifacts/tpch/{scale}";
        if (!Directory.Exists(folder))
        {
            string draft = Directory.CreateDirectory($"{folder}.partial").FullName;
            await RunAsync(new($"{Home}/bin/java", ["-cp", $"{Jars}/*", Generator, scale, draft]));
            foreach (string text in Directory.GetFiles(draft, "*.tbl"))
            {
                string columns = string.Join(", ", File.ReadLines(text).First().Split('|').Select(Convert));
                duck.WriteParquet(
                    $"SELECT {columns} FROM read_csv('{text}', delim = '|', header = true, all_varchar = true)",
                    Path.ChangeExtension(text, "parquet"));
                File.Delete(text);
            }

            Directory.Move(draft, folder);
        }

        return Directory.GetFiles(folder, "*.parquet");
    }

    /// <summary>Starts a coordinator and two workers that read the node's tables, and returns the rows of each query.</summary>
    public static async Task<string[][][]> RunInTrinoAsync(TablesNode node, string[] queries, string folder)
    {
        await File.WriteAllTextAsync($"{folder}/queries.json", JsonSerializer.Serialize(queries));
        string[] arguments =
            ["-B", $"{Root}/tests/Cairn.SystemTests/Peers/Python/trino_queries.py", folder, node.Process.Endpoint, node.Endpoint];
        await RunAsync(new($"{Root}/artifacts/programs/peers/bin/python", arguments)
        {
            Environment =
            {
                ["TRINO_HOME"] = Home,
                ["CAIRN_EXECUTABLE"] = ServerProcess.Cairn,
                ["CAIRN_ROOT_USER"] = ServerProcess.AccessKey,
                ["CAIRN_ROOT_PASSWORD"] = ServerProcess.SecretKey,
            },
        });
        return JsonSerializer.Deserialize<string[][][]>(await File.ReadAllTextAsync($"{folder}/results.json"))!;
    }

    /// <summary>Prices and quantities become decimals, as TPC-H specifies.</summary>
    private static string Convert(string title) => title.Split(' ') switch
    {
        [var name, "IDENTIFIER"] => $"\"{title}\"::BIGINT AS {name}",
        [var name, "DATE"] => $"DATE '1970-01-01' + \"{title}\"::INTEGER AS {name}",
        [var name, "DOUBLE"] => $"(\"{title}\"::DECIMAL(15, 0) * 0.01)::DECIMAL(15, 2) AS {name}",
        var parts => $"\"{title}\"::{parts[1]} AS {parts[0]}",
    };

    private static async Task RunAsync(ProcessStartInfo start)
    {
        using Process process = Process.Start(start)!;
        await process.WaitForExitAsync();
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"{start.FileName} exited with status {process.ExitCode}.");
        }
    }

    [GeneratedRegex(@"CREATE OR REPLACE VIEW (\w+) AS([^;]*);")]
    private static partial Regex View();
}
