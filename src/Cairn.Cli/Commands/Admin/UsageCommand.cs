using System.CommandLine;
using System.Globalization;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin usage</c>: how much buckets and prefixes hold.</summary>
internal static class UsageCommand
{
    public static Command Build()
    {
        var command = new CommandWithExamples(
            "usage",
            "Shows the size, object count and growth of all buckets, or of a prefix.",
            [
                new("All buckets", "cairn admin usage --endpoint http://node1:9000"),
                new("A prefix", "cairn admin usage photos/2026/ --endpoint http://node1:9000"),
            ])
        {
            Notes = "Sizes include old versions. They exclude erasure-coding parity and unfinished uploads.",
        };
        Argument<string?> target =
            new("BUCKET/PREFIX") { Description = "The bucket or prefix (default: all buckets).", Arity = ArgumentArity.ZeroOrOne };
        Option<bool> keep = new("--keep")
        {
            Description = "Start tracking the usage of all buckets. This prevents a downgrade to releases without usage tracking.",
        };
        Option<bool> json = NamedCommand.Json();
        command.Add(target);
        command.Add(keep);
        command.Add(json);
        AdminAction.Set(command, "admin usage", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            if (parsed.GetValue(keep))
            {
                await client.KeepUsageAsync(cancellationToken);
            }

            if (parsed.GetValue(target)?.Split('/', 2) is { } path)
            {
                PrefixReport prefix = await client.GetUsageAsync(path[0], path.ElementAtOrDefault(1) ?? "", cancellationToken);
                IdentityOutput.Write(prefix, AdminJson.Default.PrefixReport, parsed.GetValue(json), Write);
            }
            else
            {
                BucketsReport all = await client.ListBucketsAsync("", cancellationToken);
                IdentityOutput.Write(all, AdminJson.Default.BucketsReport, parsed.GetValue(json), Write);
            }

            return ExitCodes.Success;
        });
        return command;
    }

    private static void Write(BucketsReport report, TextWriter output)
    {
        var table = new TextTable("BUCKET", "SIZE", "OBJECTS", "VERSIONS", "30 DAYS", "QUOTA");
        foreach (BucketReport bucket in report.Buckets)
        {
            string growth = bucket.Growth is { } bytes ? (bytes < 0 ? "-" : "+") + Size(Math.Abs(bytes)) : "-";
            UsageFigures? usage = bucket.Usage;
            table.Add(bucket.Name, Size(usage?.Size), Count(usage?.Objects), Count(usage?.Versions), growth, Size(bucket.Quota));
        }

        table.Write(output);
        if (!report.IsKept)
        {
            output.WriteLine("To track growth and the size of large buckets, run 'cairn admin usage --keep' once.");
        }
        else if (report.Buckets.Any(bucket => bucket.Usage is null))
        {
            output.WriteLine("If a bucket shows no size, it is still being counted, or you lack permission to list it.");
        }
    }

    private static void Write(PrefixReport report, TextWriter output)
    {
        UsageFigures usage = report.Usage;
        var table = new TextTable("SIZE", "CURRENT", "OBJECTS", "VERSIONS", "NEW IN 30 DAYS");
        table.Add(Size(usage.Size), Size(usage.CurrentSize), Count(usage.Objects), Count(usage.Versions), Size(report.RecentSize));
        table.Write(output);
        if (!report.IsComplete)
        {
            output.WriteLine("Too many objects to count in one request. If usage tracking is off, run 'cairn admin usage --keep'.");
        }
    }

    private static string Size(long? bytes) => bytes is null ? "-" : ByteSize.Format(bytes.Value);

    private static string Count(long? count) => count?.ToString("N0", CultureInfo.InvariantCulture) ?? "-";
}
