using System.Diagnostics;

namespace Cairn.Benchmarks.Tables;

/// <summary>Another database with the same events. It takes a statement on a line, and answers with its rows and a mark.</summary>
internal sealed class Rival(Process process, string folder, string ending) : IAsyncDisposable
{
    private const string Mark = "end-of-rows";
    private const string ClickHouseFolder = "tests/Cairn.SystemTests/Clients/ClickHouse";

    private const string ClickHouseScript = $$"""
        import { createInterface } from 'node:readline';
        import { Session } from 'chdb';
        const session = new Session(process.argv[1]);
        for await (const sql of createInterface({ input: process.stdin })) {
          console.log((await session.queryAsync(sql, { format: 'CSV' })).text() + '{{Mark}}');
        }
        """;

    // Only a socket in its own folder. The memory is what a worker of Cairn has for a statement.
    private const string PostgresScript = """
        set -e
        PATH=$PATH:$(ls -d /usr/lib/postgresql/*/bin | tail -1)
        initdb --auth trust --no-sync --locale C --encoding UTF8 data >/dev/null
        pg_ctl -D data -l log -s -o "-h '' -k $PWD -c shared_buffers=1GB -c work_mem=256MB -c fsync=off -c timezone=UTC" start
        trap 'pg_ctl -D data -s -m immediate stop' EXIT
        psql -h "$PWD" -X -q -A -t -v ON_ERROR_STOP=1 postgres
        """;

    /// <summary>Has the view files on the Parquet files, and their rows in the table events.</summary>
    /// <remarks>ClickHouse looks for the metadata service of a cloud, so it gets no network.</remarks>
    public static async Task<Rival> StartClickHouseAsync(string files)
    {
        if (!Directory.Exists(Path.Combine(ClickHouseFolder, "node_modules")))
        {
            throw new InvalidOperationException("ClickHouse is not installed. Run eng/programs.sh soak.");
        }

        string folder = Directory.CreateTempSubdirectory("cairn-clickhouse-").FullName;
        string[] command = ["unshare", "--map-root-user", "--net", "node", "--input-type=module", "-e", ClickHouseScript, folder];
        return await new Rival(Start(command, ClickHouseFolder), folder, "").LoadAsync(
        [
            "SET session_timezone = 'UTC', schema_inference_make_columns_nullable = 0, max_partitions_per_insert_block = 0",
            $"CREATE VIEW files AS SELECT * FROM file('{files}/*.parquet')",
            "CREATE TABLE events ENGINE = MergeTree PARTITION BY toDate(timestamp) ORDER BY timestamp AS SELECT * FROM files",
            "OPTIMIZE TABLE events FINAL",
        ]);
    }

    /// <summary>Has the table events with an index of time ranges, which is what the bounds of Parquet files are.</summary>
    public static async Task<Rival> StartPostgresAsync(string files, EventRows duck)
    {
        string folder = Directory.CreateTempSubdirectory("cairn-postgres-").FullName, rows = Path.Combine(folder, "rows.csv");
        string[] command = ["sh", "-c", PostgresScript];
        if (Environment.IsPrivilegedProcess)
        {
            // PostgreSQL refuses to run as root.
            command = ["sh", "-c", "chown nobody . && exec setpriv --reuid nobody --regid nogroup --clear-groups \"$@\"", "sh", .. command];
        }

        return await new Rival(Start(command, folder), folder, $"; \\echo {Mark}").LoadAsync(Statements());

        IEnumerable<string> Statements()
        {
            object? columns = duck.Run("SELECT string_agg(format('\"{}\" {}', column_name, replace(column_type, 'DOUBLE', 'float8')), ',') "
                + "FROM (DESCRIBE events)");
            yield return $"CREATE UNLOGGED TABLE events ({columns})";
            foreach (string file in Directory.GetFiles(files))
            {
                duck.Run($"COPY (FROM '{file}') TO '{rows}' (HEADER false)");
                yield return $"COPY events FROM '{rows}' (FORMAT csv)";
            }

            yield return "CREATE INDEX ON events USING brin (\"timestamp\"); VACUUM ANALYZE events";
        }
    }

    /// <returns>The number of rows in the answer.</returns>
    public async Task<long> CountAsync(string sql)
    {
        await process.StandardInput.WriteLineAsync(sql + ending);
        long rows = 0;
        while ((await process.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException($"No answer to {sql}")) != Mark)
        {
            rows++;
        }

        return rows;
    }

    /// <summary>The CPU time is complete only for ClickHouse, which runs in one process.</summary>
    public Task<Cost> MeasureAsync(string sql) => Cost.MeasureAsync(() => process.TotalProcessorTime, () => CountAsync(sql));

    public async ValueTask DisposeAsync()
    {
        process.StandardInput.Close();
        await process.WaitForExitAsync();
        process.Dispose();
        Directory.Delete(folder, recursive: true);
    }

    private static Process Start(string[] command, string folder) => Process.Start(new ProcessStartInfo(command[0], command[1..])
    {
        WorkingDirectory = folder,
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
        Environment = { ["AWS_EC2_METADATA_DISABLED"] = "true" },
    })!;

    private async Task<Rival> LoadAsync(IEnumerable<string> statements)
    {
        try
        {
            foreach (string sql in statements)
            {
                await CountAsync(sql);
            }

            return this;
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }
}
