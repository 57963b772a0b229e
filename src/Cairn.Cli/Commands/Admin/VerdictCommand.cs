using System.CommandLine;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin verdict</c>: is all well, and what is to be done?</summary>
internal static class VerdictCommand
{
    public static Command Build()
    {
        var command = new CommandWithExamples(
            "verdict",
            "Summarizes the store's health in one sentence, and says what action is needed.",
            [
                new("As text", "cairn admin verdict --endpoint http://node1:9000"),
                new("For a script", "cairn admin verdict --json --endpoint http://node1:9000"),
            ])
        {
            Notes = "The exit code is 4 unless the store is healthy. See 'cairn admin status' for each node and drive.",
        };
        Option<bool> json = NamedCommand.Json();
        command.Add(json);
        AdminAction.Set(command, "admin verdict", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            VerdictReport verdict = await client.GetVerdictAsync(cancellationToken);
            IdentityOutput.Write(verdict, AdminJson.Default.VerdictReport, parsed.GetValue(json), VerdictText.Write);
            return verdict.Code == "well" ? ExitCodes.Success : ExitCodes.Findings;
        });
        return command;
    }
}
