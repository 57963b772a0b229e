using System.CommandLine;
using System.Globalization;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin events</c>: whether targets get their events.</summary>
internal static class EventsCommand
{
    public static Command Build()
    {
        var command = new CommandWithExamples(
            "events",
            "Shows the targets of event notifications and the delivery status of each.",
            [new("Through any node", "cairn admin events --endpoint http://node1:9000")])
        {
            Notes = "Set the notification rules of a bucket with any S3 client, for example with 'mc event add'.",
        };
        Option<bool> json = NamedCommand.Json();
        command.Add(json);
        AdminAction.Set(command, "admin events", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            EventTargetReport[] targets = await client.ListEventTargetsAsync(cancellationToken);
            IdentityOutput.Write(targets, AdminJson.Default.EventTargetReportArray, parsed.GetValue(json), Write);
            return targets.Any(target => target.State == "failing") ? ExitCodes.Findings : ExitCodes.Success;
        });
        return command;
    }

    private static void Write(EventTargetReport[] targets, TextWriter output)
    {
        if (targets.Length == 0)
        {
            output.WriteLine("No targets are configured. Set one on all nodes, for example with CAIRN_NOTIFY_WEBHOOK_ENDPOINT_NAME.");
            return;
        }

        var table = new TextTable("TARGET", "STATE", "SENT", "LAST SENT", "WAITING SINCE");
        foreach (EventTargetReport target in targets)
        {
            string sent = target.Sent.ToString("N0", CultureInfo.InvariantCulture);
            table.Add(target.Arn, target.State, sent, Format(target.LastSent), Format(target.WaitingSince));
        }

        table.Write(output);
        foreach (EventTargetReport target in targets.Where(target => target.Error is not null))
        {
            output.WriteLine($"{target.Arn} has been failing since {Format(target.FailingSince)}: {SafeText.Of(target.Error!)}");
        }

        foreach (EventTargetReport target in targets)
        {
            foreach (string refused in target.Quarantined ?? [])
            {
                output.WriteLine($"{target.Arn} rejects the event for {SafeText.Of(refused)}. Delivery is retried every minute.");
            }
        }

        foreach (EventTargetReport target in targets.Where(target => target.LostAt is not null))
        {
            output.WriteLine($"{target.Arn} lost its oldest events at {Format(target.LostAt)}, because the change log was full.");
        }
    }

    private static string Format(DateTimeOffset? time) => time?.ToString("u", CultureInfo.InvariantCulture) ?? "-";
}
