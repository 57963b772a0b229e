using System.Globalization;
using Cairn.Client.Admin;

namespace Cairn.Cli.Output;

/// <summary>Background work for people.</summary>
internal static class JobText
{
    /// <summary>Lists the jobs that are busy or have something to report, and counts the others.</summary>
    public static void Write(IReadOnlyList<NodeStatus> nodes, TextWriter output)
    {
        (string Node, JobReport Job)[] all = [.. nodes.SelectMany(node => node.Jobs ?? [], (node, job) => (node.Name, job))];
        (string Node, JobReport Job)[] listed =
            [.. all.Where(entry => entry.Job is not { State: "idle", Error: null, Detail: null, SetAside: 0 })];
        if (listed.Length > 0)
        {
            var table = new TextTable("NODE", "JOB", "DRIVE", "STATE", "PROGRESS", "LEFT", "LAST FINISHED", "LAST ERROR");
            foreach ((string node, JobReport job) in listed)
            {
                Add(table, node, job);
            }

            output.WriteLine();
            table.Write(output);
        }

        if (all.Length - listed.Length is > 0 and int idleCount)
        {
            output.WriteLine();
            output.WriteLine($"Idle and without errors: {Counts.Of(idleCount, "background job")}. Use --json to see all jobs.");
        }

        foreach (string record in all.SelectMany(entry => entry.Job.SetAsideRecords).Distinct())
        {
            output.WriteLine();
            output.WriteLine($"Skipped by a background job: {record}");
        }
    }

    private static void Add(TextTable table, string node, JobReport job) => table.Add(
        node,
        SafeText.Of(job.Name),
        job.Drive ?? "-",
        job.State,
        job.Progress is { } progress ? string.Create(CultureInfo.InvariantCulture, $"{progress:P0}") : job.Detail ?? "-",
        job.RemainingSeconds is { } left ? string.Create(CultureInfo.InvariantCulture, $"{left:F0} s") : "-",
        TimeOf(job.Ended),
        job.Error is { } error ? $"{TimeOf(job.ErrorAt)} {SafeText.Of(error)}" : "-");

    private static string TimeOf(DateTimeOffset? time) =>
        time is { } known ? known.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture) : "-";
}
