using System.Reflection;
using Cairn.Cli.Transfers;

namespace Cairn.Cli.Mc;

/// <summary><c>cairn mc</c>: the commands of MinIO's client that Compose files and CI jobs use.</summary>
/// <remarks>
/// Purpose: scripts keep their command lines. The work is done by the clients and the transfers of Cairn's commands.
/// Invariants: a command or a flag that is not in <see cref="McTable"/> fails before any request is sent.
/// Failure: as in MinIO's client, every failure has the exit code 1.
/// </remarks>
internal static class McProgram
{
    public static async Task<int> RunAsync(string[] arguments)
    {
        using StopSignals signals = new();
        McArguments parsed = new(arguments, Environment.GetEnvironmentVariable);
        McReport report =
            new(Console.Out, Console.Error) { IsJson = parsed.Has("json"), IsDryRun = parsed.Has("dry-run") };
        if (parsed.Words is ["version"] || (parsed.Words is [] && parsed.Has("version")))
        {
            var version = typeof(McProgram).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>();
            Console.WriteLine($"mc version {version?.InformationalVersion} (Cairn)");
            return ExitCodes.Success;
        }

        if (parsed.Words is [] || parsed.Has("help"))
        {
            Console.WriteLine("Cairn's mc has these commands of MinIO's client. For others, see 'cairn --help'.\n");
            Array.ForEach(McTable.Commands, command => Console.WriteLine($"  {command.Usage}"));
            Console.WriteLine($"\nEvery command accepts --{string.Join(", --", McTable.GlobalFlags)}.");
            return parsed.Has("help") ? ExitCodes.Success : ExitCodes.Failure;
        }

        try
        {
            McCommand command = parsed.GetCommand();
            using McSession session = new(parsed, command, report, signals.Token);
            await command.RunAsync(session);
        }
        catch (Exception) when (signals.Token.IsCancellationRequested)
        {
            return ExitCodes.Interrupted;
        }
        catch (Exception failure) when (failure is UsageException || TransferReport.IsExpected(failure))
        {
            report.Fail(path: "", TransferReport.Describe(failure));
        }

        return report.Failures > 0 ? ExitCodes.Failure : ExitCodes.Success;
    }
}
