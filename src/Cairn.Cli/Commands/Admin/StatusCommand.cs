using System.CommandLine;
using System.Text.Json;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin status</c>: nodes, drives and layout as one node sees them.</summary>
internal static class StatusCommand
{
    public static Command Build()
    {
        var command = new CommandWithExamples(
            "status",
            "Shows the nodes, their drives, their background work and the layout, as seen by the node at the endpoint.",
            [
                new("As a table, with the credential from the environment", "cairn admin status --endpoint http://node1:9000"),
                new("For a script", "cairn admin status --endpoint http://node1:9000 --json"),
            ]);
        var json = new Option<bool>("--json") { Description = "Write JSON as the admin API returns it." };
        command.Add(json);
        AdminAction.Set(command, "admin status", async (parsed, target, cancellationToken) =>
        {
            using var client = new AdminClient(target);
            ClusterStatus status = await client.GetClusterWithJobsAsync(cancellationToken);
            if (parsed.GetValue(json))
            {
                Console.WriteLine(JsonSerializer.Serialize(status, AdminJson.Default.ClusterStatus));
            }
            else
            {
                StatusText.Write(status, await FindVerdictAsync(client, cancellationToken), Console.Out);
            }

            return ExitCodes.Success;
        });
        return command;
    }

    // The first release has no verdict, and the drives must be shown even if the verdict fails.
    private static async Task<VerdictReport?> FindVerdictAsync(AdminClient client, CancellationToken cancellationToken)
    {
        try
        {
            return await client.GetVerdictAsync(cancellationToken);
        }
        catch (AdminException)
        {
            return null;
        }
    }
}
