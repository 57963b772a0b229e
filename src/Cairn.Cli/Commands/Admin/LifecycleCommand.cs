using System.CommandLine;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin lifecycle</c>: what the lifecycle rules of buckets do.</summary>
internal static class LifecycleCommand
{
    public static Command Build()
    {
        var command = new Command("lifecycle", "Previews the effect of bucket lifecycle rules.");
        command.Add(BuildTry());
        return command;
    }

    private static CommandWithExamples BuildTry()
    {
        var command = new CommandWithExamples(
            "try",
            "Shows what a bucket's lifecycle rules will delete at the next midnight UTC. Nothing is deleted.",
            [
                new("Counts, sizes and examples", "cairn admin lifecycle try photos --endpoint http://node1:9000"),
                new("List every item", "cairn admin lifecycle try photos --list --endpoint http://node1:9000"),
            ])
        {
            Notes = """
                The preview is based on the current rules and object versions. Control characters in names are shown as \u{...}, and
                backslashes in such names are doubled.
                """,
        };
        var bucket = new Argument<string>("BUCKET") { Description = "The bucket." };
        var list = new Option<bool>("--list") { Description = "List every item on its own line: rule, kind, size, version, key." };
        command.Add(bucket);
        command.Add(list);
        AdminAction.Set(command, "admin lifecycle try", async (parsed, target, cancellationToken) =>
        {
            using var client = new AdminClient(target);
            var tally = new LifecycleTally(parsed.GetValue(list) ? Console.Out : null);
            LifecycleForecast part;
            string? from = null;
            do
            {
                part = await client.TryLifecycleAsync(parsed.GetRequiredValue(bucket), from, cancellationToken);
                tally.Add(part);
                from = part.Next;
            }
            while (from is not null);
            if (!parsed.GetValue(list))
            {
                tally.Write(Console.Out);
            }

            return ExitCodes.Success;
        });
        return command;
    }
}
