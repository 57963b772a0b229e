using System.CommandLine;
using Cairn.Brokers;
using Cairn.Cli;
using Cairn.Cluster.Security;
using Cairn.Drives.Os;
using Cairn.Hosting;
using Cairn.Primitives.Memory;
using Cairn.Server.Composition;
using Cairn.Server.Diagnostics;
using Cairn.Server.Lifecycle;
using Cairn.Server.Options;
using Cairn.TablesApi.Configuration;
using Cairn.TablesApi.Hosting;
using Cairn.Telemetry.Audit;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Commands;

/// <summary><c>cairn tables</c>: serves tables that lie in another store. <c>cairn tables key</c> prints the derived API key.</summary>
internal static class TablesCommand
{
    public static Command Build()
    {
        CommandWithExamples command = new(
            "tables",
            "Serves SQL tables stored on an S3 server. Any number of these nodes can run, and all return the same results.",
            [new("With CAIRN_TABLES_STORE_ACCESS_KEY and _SECRET_KEY set", "cairn tables --tables-store s3.example.com:9000")])
        {
            Notes = "This command also reads MinIODB's variables and YAML file. You do not need this command with cairn server, "
                + "which can serve tables itself.",
        };
        Setting[] shared = [MemorySettings.Memory, .. AuditSettings.All];
        SettingFlags flags = new(command, TableServiceSettings.Of(isOwnProcess: true).Concat(shared));
        command.SetAction((parsed, _) =>
        {
            Func<Setting, string?> flag = flags.Bind(parsed);
            ServiceModel model =
                TableServiceSettings.Read(flag, ServerCommand.Variables, isOwnProcess: true, out IReadOnlyList<string> problems);
            ServerOptions options = ServerOptions.ReadOnly(shared, flag, ServerCommand.Variables.GetValueOrDefault);
            List<string> all = [.. problems, .. options.Unreadable];
            AuditOptions? audit = AuditSettings.Read(options, options.ServiceFolder ?? ".", isOnDrive: _ => false, all);
            return RunAsync(model, SystemMemory.Apply(MemorySettings.Read(options, all.Add), hasTables: true), all, audit);
        });
        command.Add(BuildKey());
        return command;
    }

    private static Command BuildKey()
    {
        Command command = new("key", "Prints the generated API key of a node with no configured keys. Run it in that node's environment.");
        SettingFlags flags = new(command, [ServerSettings.CredentialsFile, TableServiceSettings.File, TableServiceSettings.Endpoint]);
        command.SetAction(parsed =>
        {
            var variables = ServerCommand.Variables;
            ServiceModel model = TableServiceSettings.ReadForKey(flags.Bind(parsed), variables, out IReadOnlyList<string> problems);
            ServerOptions server = ServerOptions.Read([], flags.Bind(parsed), variables.GetValueOrDefault, variables.Keys);
            string[] folders = server.ServiceFolder is { } folder ? [folder] : [".", "data"];
            string? path = server[ServerSettings.CredentialsFile]
                ?? folders.Select(each => Path.Combine(each, ".cairn-credentials")).FirstOrDefault(File.Exists);
            string? key = problems.Count > 0 ? throw new InvalidOperationException(problems[0]) : model.FindDerivedKey(() =>
                server[ServerSettings.RootPassword] ?? (File.Exists(path) ? CredentialsFile.Read(path).Password : null)
                ?? throw new InvalidOperationException("Set CAIRN_ROOT_PASSWORD to the node's password, or pass --credentials-file."));
            Console.WriteLine(key ?? throw new InvalidOperationException(
                "No generated key: the node has configured API keys, or does not require a key."));
        });
        return command;
    }

    private static async Task<int> RunAsync(ServiceModel model, MemoryBudget memory, List<string> problems, AuditOptions? audit)
    {
        problems.ForEach(problem => Console.Error.WriteLine($"cairn tables: {problem}"));
        using ILoggerFactory logs = NodeLog.Open(model.LogLevel, model.IsJsonLog);
        try
        {
            using ProcessLimits limits =
                new(SystemLimits.FindDescriptors(), memory, TimeProvider.System, logs.CreateLogger("Cairn.Server"));
            TableHostParts parts = new(model, new SystemEntropy(), new ThreadPoolScheduler(), logs)
            {
                Memory = memory,
                Connections = limits.Connections,
                Sources = new(KafkaTopicReader.Open, new DerivedSourceSecrets(model, new SystemEntropy())),
            };
            limits.ReportTo(parts.Resources);
            return problems.Count > 0 ? ExitCodes.Usage : await TableProcess.RunAsync(parts, audit);
        }
        catch (Exception failure) when (failure is IOException or CertificateException)
        {
            await Console.Error.WriteLineAsync($"cairn tables: {AccessAdvice.Explain(failure)}");
            return ExitCodes.Unavailable;
        }
    }
}
