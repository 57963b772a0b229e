using System.Globalization;
using Cairn.Client.Admin;

namespace Cairn.Cli.Output;

/// <summary>Background work for people.</summary>
internal static class JobText
{
    /// <summary>Of each node that tells; jobs of one kind that are at rest and well share a line.</summary>
    public static void Write(IReadOnlyList<NodeStatus> nodes, TextWriter output)
    {
        var table = new TextTable("NODE", "JOB", "DRIVE", "STATE", "PROGRESS", "LEFT", "LAST FINISHED", "LAST ERROR");
        int rows = 0;
        foreach (NodeStatus node in nodes)
        {
            foreach (IGrouping<string, JobReport> kind in (node.Jobs ?? []).GroupBy(KindOf, StringComparer.Ordinal))
            {
                rows++;
                Add(table, node.Name, [.. kind]);
            }
        }

        if (rows > 0)
        {
            output.WriteLine();
            table.Write(output);
        }

        foreach (string record in nodes.SelectMany(node => node.Jobs ?? []).SelectMany(job => job.SetAsideRecords).Distinct())
        {
            output.WriteLine();
            output.WriteLine($"Skipped by a background job: {record}");
        }
    }

    private static string KindOf(JobReport job) =>
        job is { State: "idle", Error: null, SetAside: 0 } ? job.Name : $"{job.Name} {job.Drive}";

    private static void Add(TextTable table, string node, JobReport[] jobs)
    {
        JobReport job = jobs[0];
        table.Add(
            node,
            SafeText.Of(job.Name),
            jobs.Length > 1 ? string.Create(CultureInfo.InvariantCulture, $"{jobs.Length} drives") : job.Drive ?? "-",
            job.State,
            job.Progress is { } progress ? string.Create(CultureInfo.InvariantCulture, $"{progress:P0}") : job.Detail ?? "-",
            job.RemainingSeconds is { } left ? string.Create(CultureInfo.InvariantCulture, $"{left:F0} s") : "-",
            TimeOf(jobs.Max(one => one.Ended)),
            job.Error is { } error ? $"{TimeOf(job.ErrorAt)} {SafeText.Of(error)}" : "-");
    }

    private static string TimeOf(DateTimeOffset? time) =>
        time is { } known ? known.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture) : "-";
}
