using System.CommandLine;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin.Identities;

/// <summary>Runs a command that can take access away, and shows what it ended and what still works.</summary>
internal static class ReportedAction
{
    private static readonly RevocationReport Unknown = new(
        [], [new("note", "unknown", "This node runs an earlier version, which does not report what still works.")]);

    /// <summary>The JSON output of a change that does not concern access.</summary>
    private static readonly RevocationReport None = new([], []);

    /// <param name="command">Gets the action, and the option --json.</param>
    /// <param name="name">For messages, such as "admin user remove".</param>
    /// <param name="action">Makes the change, and returns the first line of the output.</param>
    /// <param name="mayOnlyGrant">The command is also used to grant access, and then prints only that line.</param>
    public static void Set(
        Command command,
        string name,
        Func<ParseResult, AdminClient, CancellationToken, Task<string>> action,
        bool mayOnlyGrant = false)
    {
        Option<bool> json = NamedCommand.Json();
        command.Add(json);
        AdminAction.Set(command, name, async (parsed, target, cancellationToken) =>
        {
            RevocationReport report = Unknown;
            using AdminClient client = new(target) { Reported = received => report = received };
            string done = await action(parsed, client, cancellationToken);
            report = client.HasAskedForReport ? report : None;
            IdentityOutput.Write(report, IdentityJson.Default.RevocationReport, parsed.GetValue(json), (_, output) =>
            {
                output.WriteLine(done);
                if (ReferenceEquals(report, Unknown))
                {
                    Console.Error.WriteLine(Unknown.Remaining[0].Text);
                }
                else if (client.HasAskedForReport && (!mayOnlyGrant || report.Ended.Count > 0 || report.Remaining.Any(IsAboutAccess)))
                {
                    RevocationText.Write(report, output);
                }
            });
            return ExitCodes.Success;
        });
    }

    /// <summary>Sets the action of an opposite command, such as enable.</summary>
    public static void SetWithoutReport(
        Command command, string name, Func<ParseResult, AdminClient, CancellationToken, Task<string>> action) =>
        AdminAction.Set(command, name, async (parsed, target, cancellationToken) =>
        {
            using AdminClient client = new(target);
            Console.WriteLine(await action(parsed, client, cancellationToken));
            return ExitCodes.Success;
        });

    private static bool IsAboutAccess(AccessEntry entry) => entry.Kind is not ("node" or "site");
}
