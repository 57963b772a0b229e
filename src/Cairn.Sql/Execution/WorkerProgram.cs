using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Text;
using Cairn.Sql.Files;
using Cairn.Sql.Planning;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using DuckDB.NET.Data;

namespace Cairn.Sql.Execution;

/// <summary>The main function of a worker: one DuckDB in memory, one request at a time, until its standard input ends.</summary>
public static class WorkerProgram
{
    public const string CommandName = "sql-worker";

    /// <summary>Holds logs and rows on their way to files. No namespace can begin with an underscore.</summary>
    internal const string OwnSchema = "_cairn";

    /// <summary>Only this setting and the next can change after a worker has started. No caller can run SET.</summary>
    internal const string OptimizerSetting = "disabled_optimizers";

    internal const string FooterSetting = "parquet_metadata_cache";

    internal const string InputName = "input.json";
    internal const string OutputName = "output";

    /// <summary>DuckDB lacks these functions, and the PostgreSQL port translates them only for known types.</summary>
    private const string ArrayBounds = """
        CREATE MACRO array_upper(items, dimension) AS nullif(array_length(items, dimension), 0)::INTEGER;
        CREATE MACRO array_lower(items, dimension) AS sign(array_upper(items, dimension))::INTEGER;
        """;

    /// <param name="args">The folder of the cache, the worker's own folder, and its limits as JSON.</param>
    public static int Run(string[] args)
    {
        if (args is not [var cache, var folder, ['{', ..] json])
        {
            Console.Error.WriteLine($"cairn {CommandName}: this command is internal to a node. To run SQL, use cairn sql.");
            return 2;
        }

        WorkerLimits limits = JsonText.Decode<WorkerLimits>(Encoding.UTF8.GetBytes(json), "The limits of a worker");

        // A signal to the whole process group must not fail the queries that the node is still finishing.
        using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => signal.Cancel = true);
        using PosixSignalRegistration terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal => signal.Cancel = true);
        using Stream input = Console.OpenStandardInput(), output = Console.OpenStandardOutput();
        Sandbox.Enter(cache, folder, limits.AllowsCoreFile);
        using MemoryWatch watch = new(limits.ProcessBytes);
        using DuckDBConnection connection = new($"DataSource=:memory:;threads={limits.Threads}");
        // DuckDB starts its threads here.
        SessionThread.RunLowered(connection.Open);
        DecimalCasts.Register(connection);
        FunctionHost.Register(connection);
        Lock sending = new();
        RedirectedReads reads = new(read => Send([(byte)ReadRequest.Mark, .. JsonText.Encode(read), (byte)'\n']));
        WorkerSession session = new(connection, Path.Combine(folder, OutputName), reads);
        // The order matters: after the last two, no statement can change any of the others.
        if (session.Answer(new WorkerRequest(WorkerAction.Run, $"""
            SET autoinstall_known_extensions = false; SET autoload_known_extensions = false; SET allow_community_extensions = false;
            SET memory_limit = '{limits.StatementBytes}B'; SET temp_directory = {SqlText.Text(Path.Combine(folder, "spill"))};
            SET max_temp_directory_size = '{limits.SpillBytes}B'; SET TimeZone = 'UTC'; SET errors_as_json = true;
            SET {FooterSetting} = true; SET enable_external_file_cache = false; SET enable_progress_bar = false;
            CREATE SCHEMA {OwnSchema}; CREATE SCHEMA "{TableName.DefaultNamespace}"; USE memory."{TableName.DefaultNamespace}";
            CREATE MACRO current_database() AS '{TableName.CatalogName}'; CREATE MACRO current_catalog() AS '{TableName.CatalogName}';
            {ArrayBounds}
            CREATE TYPE jsonb AS JSON; CREATE TYPE name AS VARCHAR;
            ATTACH ':memory:' AS {SqlText.Name(TableReference.TargetCatalog)};
            SET allowed_directories = [{SqlText.Text(cache + "/")}, {SqlText.Text(folder + "/")}];
            SET {OptimizerSetting} = '{OptimizerRules.AlwaysDisabled}'; SET allowed_configs = ['{OptimizerSetting}', '{FooterSetting}'];
            SET enable_external_access = false; SET lock_configuration = true
            """)) is { ErrorKind: not null } failed)
        {
            Console.Error.WriteLine($"cairn {CommandName}: {failed.Message}");
            return 1;
        }

        using BlockingCollection<WorkerRequest> requests = [];
        SessionThread thread = new();
        new Thread(() => Listen(input, requests, connection, thread, reads)) { IsBackground = true }.Start();
        thread.Repeat(() => Send([.. JsonText.Encode(watch.Run(session, requests.Take())), (byte)'\n']));
        return 0;

        void Send(byte[] line)
        {
            lock (sending)
            {
                output.Write(line);
            }
        }
    }

    private static void Listen(
        Stream input, BlockingCollection<WorkerRequest> requests, DuckDBConnection connection, SessionThread thread, RedirectedReads reads)
    {
        using StreamReader lines = new(input, Encoding.UTF8, false, 64 << 10);
        while (lines.ReadLine() is { } line)
        {
            if (line.Length == 0)
            {
                connection.NativeConnection.Interrupt();
            }
            else if (line is [WorkerRequest.Yield])
            {
                thread.Lower();
            }
            else if (line[0] == ReadRequest.Mark)
            {
                reads.Take(JsonText.Decode<ReadResponse>(Encoding.UTF8.GetBytes(line[1..]), "A response"));
            }
            else
            {
                requests.Add(JsonText.Decode<WorkerRequest>(Encoding.UTF8.GetBytes(line), "A request"));
            }
        }

        // The node has gone or needs no worker. A statement that is still running must not keep this process alive.
        Sandbox.Exit(0);
    }
}
