using System.CommandLine;
using Cairn.Cli.Credentials;
using Cairn.Cli.Input;
using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Cli.Commands.Admin;

/// <summary>Runs an admin command against the endpoint that the command line names.</summary>
/// <remarks>Failure: what the server refuses is a Failure, no answer is Unavailable, both with one line on standard error.</remarks>
internal static class AdminAction
{
    /// <summary>Gives a command its endpoint options and its action.</summary>
    /// <param name="command">The command.</param>
    /// <param name="name">For messages, such as "admin status".</param>
    /// <param name="action">Returns the exit code.</param>
    public static void Set(
        Command command, string name, Func<ParseResult, S3ClientOptions, CancellationToken, Task<int>> action)
    {
        IrreversibleStep? step = IrreversibleStep.All.FirstOrDefault(listed => listed.Command == name);
        Confirmation? confirmation = step is null ? null : new Confirmation(command);
        var endpoint = new EndpointOptions("The URL of any node of the cluster.");
        foreach (Option option in endpoint.Options)
        {
            command.Add(option);
        }

        command.SetAction(async (parsed, cancellationToken) =>
        {
            var problems = new List<string>();
            S3ClientOptions target = endpoint.Read(parsed, Environment.GetEnvironmentVariable, problems);
            if (problems.Count == 0 && (target.AccessKey.Length == 0 || target.SecretKey.Length == 0))
            {
                problems.Add(CredentialReader.DescribeMissing(target.Endpoint, "use --access-key and --secret-key"));
            }

            foreach (string problem in problems)
            {
                Console.Error.WriteLine($"cairn {name}: {problem}");
            }

            if (problems.Count > 0)
            {
                return ExitCodes.Usage;
            }

            if (step?.IsTaken(parsed) == true && !confirmation!.Allows(parsed, step.Consequence))
            {
                return ExitCodes.Failure;
            }

            return await RunAsync(parsed, name, target, action, cancellationToken);
        });
    }

    /// <summary>
    /// Like <see cref="Set"/>, but SIGINT and SIGTERM cancel the action, so that it can abort its uploads.
    /// </summary>
    public static void SetInterruptible(
        Command command, string name, Func<ParseResult, S3ClientOptions, CancellationToken, Task<int>> action) =>
        Set(command, name, async (parsed, target, _) =>
        {
            using StopSignals signals = new();
            try
            {
                int code = await action(parsed, target, signals.Token);
                return signals.Token.IsCancellationRequested ? ExitCodes.Interrupted : code;
            }
            catch (Exception) when (signals.Token.IsCancellationRequested)
            {
                Console.Error.WriteLine($"cairn {name}: interrupted");
                return ExitCodes.Interrupted;
            }
        });

    private static async Task<int> RunAsync(
        ParseResult parsed,
        string name,
        S3ClientOptions target,
        Func<ParseResult, S3ClientOptions, CancellationToken, Task<int>> action,
        CancellationToken cancellationToken)
    {
        try
        {
            return await action(parsed, target, cancellationToken);
        }
        catch (Exception failure) when (failure is AdminException or HttpRequestException)
        {
            Console.Error.WriteLine($"cairn {name}: {target.Endpoint}: {EndpointFailure.Describe(target, failure)}");
            return failure is AdminException ? ExitCodes.Failure : ExitCodes.Unavailable;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A file that the command line names.
            Console.Error.WriteLine($"cairn {name}: {failure.Message}");
            return ExitCodes.Failure;
        }
    }
}
