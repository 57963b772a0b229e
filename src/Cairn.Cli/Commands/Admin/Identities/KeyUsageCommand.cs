using System.CommandLine;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin.Identities;

/// <summary><c>cairn admin key usage</c>: which access keys are still in use?</summary>
internal static class KeyUsageCommand
{
    public static Command Build()
    {
        var command = new CommandWithExamples(
            "usage",
            "Shows when each access key last signed a request. A node loses this information when it restarts.",
            [new("Through any node", "cairn admin key usage --endpoint http://node1:9000")]);
        Option<bool> json = NamedCommand.Json();
        command.Add(json);
        AdminAction.Set(command, "admin key usage", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            KeyUsageReport report = await client.GetKeyUsageAsync(cancellationToken);
            IdentityOutput.Write(report, DiagnosticJson.Default.KeyUsageReport, parsed.GetValue(json), Write);
            return ExitCodes.Success;
        });
        return command;
    }

    private static void Write(KeyUsageReport report, TextWriter output)
    {
        TextTable table = new("ACCESS KEY", "LAST USED");
        foreach ((string key, DateTimeOffset time) in report.LastUsed.OrderByDescending(use => use.Value))
        {
            table.Add(SafeText.Of(key), $"{time:u}");
        }

        table.Write(output);
        output.WriteLine(report.IsComplete
            ? $"No other key has been used since {report.Since:u}. Earlier use may not be on record."
            : "Some nodes did not respond, so other keys may also be in use.");
        MissingText.Write(report.Missing, output);
    }
}
