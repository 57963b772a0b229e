using System.CommandLine;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin quota</c>: how much a bucket may hold.</summary>
internal static class QuotaCommand
{
    public static Command Build()
    {
        var command = new Command("quota", "Manages the size limits of buckets.");
        command.Add(BuildSet());
        command.Add(BuildShow());
        command.Add(NamedCommand.Build(
            "quota clear",
            "Removes the quota of a bucket.",
            "photos",
            "Cleared the quota of",
            static (client, bucket, token) => client.SetQuotaAsync(bucket, 0, token),
            "BUCKET"));
        return command;
    }

    private static CommandWithExamples BuildSet()
    {
        var command = new CommandWithExamples(
            "set",
            "Sets a bucket's quota. Writes that would exceed it are rejected.",
            [new("Through any node", "cairn admin quota set photos 500GiB --endpoint http://node1:9000")])
        {
            Notes = "Old versions count toward the quota. "
                + "Setting the first quota also turns on usage tracking, as 'cairn admin usage --keep' does.",
        };
        Argument<string> bucket = NamedCommand.Name("BUCKET");
        Argument<string> size = new("SIZE") { Description = "The quota, such as 500GiB." };
        command.Add(bucket);
        command.Add(size);
        AdminAction.Set(command, "admin quota set", async (parsed, endpoint, cancellationToken) =>
        {
            if (!ByteSize.TryParse(parsed.GetRequiredValue(size), out long bytes) || bytes <= 0)
            {
                Console.Error.WriteLine("cairn admin quota set: SIZE: expected a size above 0, such as 500GiB");
                return ExitCodes.Usage;
            }

            using var client = new AdminClient(endpoint);
            await client.SetQuotaAsync(parsed.GetRequiredValue(bucket), bytes, cancellationToken);
            Console.WriteLine($"Set the quota of {parsed.GetValue(bucket)} to {ByteSize.Format(bytes)}");
            return ExitCodes.Success;
        });
        return command;
    }

    private static CommandWithExamples BuildShow()
    {
        var command = new CommandWithExamples(
            "show",
            "Shows the quota of a bucket.",
            [new("Through any node", "cairn admin quota show photos --endpoint http://node1:9000")]);
        Argument<string> bucket = NamedCommand.Name("BUCKET");
        Option<bool> json = NamedCommand.Json();
        command.Add(bucket);
        command.Add(json);
        AdminAction.Set(command, "admin quota show", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            IdentityOutput.Write(
                await client.GetQuotaAsync(parsed.GetRequiredValue(bucket), cancellationToken),
                AdminJson.Default.QuotaSetting,
                parsed.GetValue(json),
                static (quota, output) => output.WriteLine(quota.Size == 0 ? "none" : ByteSize.Format(quota.Size)));
            return ExitCodes.Success;
        });
        return command;
    }
}
