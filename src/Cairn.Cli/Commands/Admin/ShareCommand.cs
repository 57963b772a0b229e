using System.CommandLine;
using System.Globalization;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin share</c>: links to single objects, for people without an access key.</summary>
internal static class ShareCommand
{
    private const string AnyNode = "--endpoint http://node1:9000";

    public static Command Build()
    {
        var command = new Command("share", "Creates and revokes links that share one object with people who have no access key.");
        command.Add(BuildCreate());
        command.Add(BuildList());
        command.Add(NamedCommand.Build(
            "share end",
            "Revokes a share link.",
            "QZ7W2LJH5RXKPA3MVTNC",
            "Ended",
            static (client, id, token) => client.EndShareAsync(id, token),
            "ID"));
        return command;
    }

    private static CommandWithExamples BuildCreate()
    {
        var command = new CommandWithExamples(
            "create",
            "Creates a link that lets anyone read an object.",
            [new("Valid for one day", $"cairn admin share create photos/2026/beach.jpg --expires 1d {AnyNode}")])
        {
            Notes = "A link is shown once and is valid for at most 7 days. "
                + "The link stops working if the user who created it loses permission to read the object.",
        };
        Argument<string> target = Target();
        Option<DateTimeOffset?> expires = ExpiryOption.Build();
        Option<string?> version = NamedCommand.Text(
            "--version-id", "id", "The version to share (default: whichever is current). An overwrite can replace the version null.");
        Option<bool> json = NamedCommand.Json();
        command.Add(target);
        command.Add(expires);
        command.Add(version);
        command.Add(json);
        AdminAction.Set(command, "admin share create", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            (string bucket, string key) = Split(parsed.GetRequiredValue(target));
            DateTimeOffset now = DateTimeOffset.UtcNow;
            DateTimeOffset end = parsed.GetValue(expires) ?? now.AddDays(1);
            ShareReceipt receipt = await client.CreateShareAsync(
                new ShareRequest
                {
                    Bucket = bucket,
                    Key = key,
                    Version = parsed.GetValue(version),
                    Seconds = (int)Math.Clamp(Math.Round((end - now).TotalSeconds), 0, int.MaxValue),
                },
                cancellationToken);
            IdentityOutput.Write(receipt, AdminJson.Default.ShareReceipt, parsed.GetValue(json), static (made, output) =>
            {
                output.WriteLine(made.Url);
                output.WriteLine($"Valid until {Format(made.End)}. To revoke it earlier: cairn admin share end {made.Id}");
            });
            return ExitCodes.Success;
        });
        return command;
    }

    private static CommandWithExamples BuildList()
    {
        var command = new CommandWithExamples(
            "list",
            "Lists the valid share links to an object.",
            [new("Through any node", $"cairn admin share list photos/2026/beach.jpg {AnyNode}")]);
        Argument<string> target = Target();
        Option<bool> json = NamedCommand.Json();
        command.Add(target);
        command.Add(json);
        AdminAction.Set(command, "admin share list", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            (string bucket, string key) = Split(parsed.GetRequiredValue(target));
            ShareList list = await client.ListSharesAsync(bucket, key, cancellationToken);
            IdentityOutput.Write(list, AdminJson.Default.ShareList, parsed.GetValue(json), static (found, output) =>
            {
                var table = new TextTable("ID", "UNTIL", "VERSION");
                foreach (ShareReport share in found.Shares)
                {
                    table.Add(share.Id, Format(share.End), share.Version ?? "current");
                }

                table.Write(output);
            });
            return ExitCodes.Success;
        });
        return command;
    }

    private static string Format(DateTimeOffset end) => end.UtcDateTime.ToString("yyyy-MM-dd HH:mm'Z'", CultureInfo.InvariantCulture);

    private static Argument<string> Target() => new("BUCKET/KEY") { Description = "The object." };

    private static (string Bucket, string Key) Split(string target)
    {
        string[] parts = target.Split('/', 2);
        return (parts[0], parts.Length > 1 ? parts[1] : "");
    }
}
