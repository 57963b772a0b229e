using System.CommandLine;
using System.Text.Json;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin changes</c>: what was written and removed in a bucket since the command was last called.</summary>
internal static class ChangesCommand
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    // One object to a line, for scripts that read lines.
    private static readonly AdminJson Lines = new(new JsonSerializerOptions(AdminJson.Default.Options) { WriteIndented = false });

    public static Command Build()
    {
        var command = new CommandWithExamples(
            "changes",
            "Prints the writes and deletions in a bucket since the last call, as one JSON object per change.",
            [
                new("Subscribe, or continue where the last call ended", "cairn admin changes photos --endpoint http://node1:9000"),
                new("Print changes as they happen", "cairn admin changes photos --follow"),
                new("End the subscription", "cairn admin changes photos --end"),
            ])
        {
            Notes = """
                The first call subscribes to the bucket and prints no changes. The store then keeps each change until this command
                has printed it, for at most 7 days. Each subscriber to the same bucket needs its own name (--as).
                A change may be printed twice, and a change that was superseded within a second may be omitted. If two changes
                affect the same version, the one with the higher ballot (a logical timestamp) is the later one.
                """,
        };
        var bucket = new Argument<string>("BUCKET") { Description = "The bucket." };
        var follow = new Option<bool>("--follow") { Description = "Keep printing changes until the command is stopped." };
        var end = new Option<bool>("--end") { Description = "End the subscription, so that the store stops keeping changes for it." };
        var name = new Option<string?>("--as")
        {
            Description = "The name of the subscriber (default: the bucket's name).",
            HelpName = "name",
        };
        command.Add(bucket);
        command.Add(follow);
        command.Add(end);
        command.Add(name);
        AdminAction.Set(command, "admin changes", async (parsed, target, cancellationToken) =>
        {
            using var client = new AdminClient(target);
            string followed = parsed.GetRequiredValue(bucket);

            // A follower has one position in the log of the whole store: to share one over buckets would leave out changes.
            string follower = parsed.GetValue(name) is { } own ? $"{own}/{followed}" : followed;
            if (parsed.GetValue(end))
            {
                await client.EndFollowingAsync(follower, cancellationToken);
                return ExitCodes.Success;
            }

            FollowerReport taken = await client.FollowAsync(follower, followed, cancellationToken);
            if (taken.IsNew)
            {
                Console.Error.WriteLine(
                    $"{follower} is a new follower of the change log, so earlier changes are not printed. A follower also "
                    + "counts as new if the store dropped it after 7 days or because it fell too far behind.");
            }

            await PrintAsync(client, taken, followed, parsed.GetValue(follow), cancellationToken);
            return ExitCodes.Success;
        });
        return command;
    }

    private static async Task PrintAsync(
        AdminClient client, FollowerReport follower, string bucket, bool isEndless, CancellationToken cancellationToken)
    {
        await using Stream output = DataOutput.Open();
        long position = follower.Position;
        while (true)
        {
            ChangesReport report = await client.GetChangesAsync(follower.Name, bucket, position, cancellationToken);
            foreach (ChangeReport change in report.Changes)
            {
                byte[] line = [.. JsonSerializer.SerializeToUtf8Bytes(change, Lines.ChangeReport), (byte)'\n'];
                await output.WriteAsync(line, cancellationToken);
            }

            if (report.Position > position)
            {
                // What was printed and not confirmed is printed again by the next call.
                await output.FlushAsync(cancellationToken);
                await client.ConfirmChangesAsync(follower.Name, report.Position, cancellationToken);
                position = report.Position;
            }

            if (report.IsEnd)
            {
                if (!isEndless)
                {
                    return;
                }

                await Task.Delay(Period, cancellationToken);
            }
        }
    }
}
