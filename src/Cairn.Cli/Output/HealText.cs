using System.Globalization;
using Cairn.Client.Admin;

namespace Cairn.Cli.Output;

/// <summary>A check and what it found, for people.</summary>
internal static class HealText
{
    public static string Describe(HealReport report) => string.Create(
        CultureInfo.InvariantCulture,
        $"{report.Bucket ?? "all buckets"}{(report.Prefix is { } prefix ? $"/{prefix}" : "")}, "
        + $"{(report.Verify ? "including" : "without")} the data, started {report.Started.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC");

    public static string ProgressOf(HealReport report)
    {
        double[] known = [.. report.Nodes.Select(node => node.Progress).OfType<double>()];
        return known.Length == 0 ? "Counting the items to check" : string.Create(
            CultureInfo.InvariantCulture,
            $"{known.Average():P0}: {report.Nodes.Sum(node => node.Checked)} checked, "
            + $"{report.Nodes.Sum(node => node.Repaired)} repaired, {report.Nodes.Sum(node => node.Unrepaired)} not repaired");
    }

    public static void Write(HealReport report, TextWriter output)
    {
        output.WriteLine($"Checked {Describe(report)}");
        output.WriteLine();
        var nodes = new TextTable("NODE", "STATE", "CHECKED", "READ", "REPAIRED", "NOT REPAIRED");
        foreach (HealNodeReport node in report.Nodes)
        {
            nodes.Add(
                node.Node,
                node.State switch
                {
                    "absent" => "not checked: unreachable or restarted",
                    "other" => "checked by another node",
                    _ => node.State,
                },
                Text(node.Checked),
                report.Verify ? ByteSize.Format(node.Bytes) : "-",
                Text(node.Repaired),
                Text(node.Unrepaired));
        }

        nodes.Write(output);
        output.WriteLine();
        foreach (HealNodeReport node in report.Nodes)
        {
            foreach (string drive in node.AbsentDrives)
            {
                output.WriteLine($"Drive {drive} on {node.Node} could not be checked");
            }
        }

        IEnumerable<string> damaged = report.Contents?.DamagedObjects.Select(each => $"{each.Bucket}/{each.Key}") ?? [];
        foreach (string name in report.Nodes.SelectMany(node => node.UnrepairedObjects).Except(damaged, StringComparer.Ordinal))
        {
            output.WriteLine($"Not repaired: {name}");
        }

        if (report.Contents is { } contents)
        {
            Write(contents, output);
        }
        else if (report.Verify)
        {
            output.WriteLine("Contents were not compared with their ETags because a node runs an older version. "
                + "Run the check through an upgraded node.");
        }

        output.WriteLine(report switch
        {
            { IsWhole: true, Verify: true, Contents: null } => "Nothing is missing, but the verification is incomplete.",
            { IsWhole: true } => string.Create(CultureInfo.InvariantCulture, $"Healthy (checked in {report.Seconds:F1} s)"),
            { Contents.Damaged: > 0 } => "Not healthy. Upload the damaged objects again, delete their damaged versions, and check again.\n"
                + "If the store is a site, first read 'Wrong copies at a site' in the manual: a delete also removes the good copies.",
            _ => "Not healthy. Bring any missing nodes and drives back online, and check again. "
                + "'cairn admin lost list' names the versions that cannot be repaired.",
        });
    }

    private static void Write(HealContentReport contents, TextWriter output)
    {
        foreach (DamagedObject each in contents.DamagedObjects)
        {
            string problem = each.Problem == "shards" ? "its shards contradict each other" : "its content is not what was uploaded";
            output.WriteLine(SafeText.Of($"Damaged: {each.Bucket}/{each.Key} (version {each.Version}): {problem}"));
        }

        if (contents.Damaged > contents.DamagedObjects.Count)
        {
            long unnamed = contents.Damaged - contents.DamagedObjects.Count;
            output.WriteLine($"The node logs list the other damaged versions ({Text(unnamed)}).");
        }

        (long Count, string Reason)[] skipped =
        [
            (contents.CustomerKey, "encrypted with a client's key (SSE-C)"),
            (contents.MissingMasterKey, "encrypted with a master key that the node lacks"),
            (contents.ForeignEtag, "whose ETag comes from another store and is not an MD5 of the content; the logs list them"),
            (contents.Unreadable, "that could not be read; the logs list them"),
        ];
        output.WriteLine($"Version contents: {Text(contents.Intact)} intact, {Text(contents.Damaged)} damaged, "
            + $"{Text(skipped.Sum(each => each.Count))} not compared");
        foreach ((long count, string reason) in skipped.Where(each => each.Count > 0))
        {
            output.WriteLine($"  {Text(count)} {reason}");
        }
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
