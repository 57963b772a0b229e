using Cairn.Client.Admin;
using Cairn.Objects.Checks;
using Cairn.Objects.Jobs;
using Cairn.Primitives.Jobs;

namespace Cairn.Admin.Status;

/// <summary>Background work as the admin API tells of it.</summary>
internal static class JobReports
{
    public static IReadOnlyList<JobReport>? Of(NodeJobs? node) => node?.Jobs is { } jobs ? [.. jobs.Select(Of)] : null;

    /// <summary>The check that goes on, or the last one.</summary>
    /// <returns>Null when no node has had any since it was started.</returns>
    public static HealReport? OfCheck(IReadOnlyList<NodeJobs> nodes, bool isNew = false)
    {
        CheckReport[] checks = [.. nodes.Select(node => node.Check).OfType<CheckReport>()];
        if (checks.OrderBy(check => check.IsRunning).ThenBy(check => check.Started).LastOrDefault() is not { } last)
        {
            return null;
        }

        CheckReport[] parts = [.. checks.Where(check => check.Request.Id == last.Request.Id)];
        HealNodeReport[] reports =
            [.. nodes.OrderBy(node => node.Node, StringComparer.Ordinal).Select(node => Of(node, last.Request.Id))];
        bool isRunning = parts.Any(part => part.IsRunning);
        return new HealReport
        {
            Id = last.Request.Id,
            IsNew = isNew,
            Bucket = last.Request.Bucket,
            Prefix = last.Request.Prefix.Length == 0 ? null : last.Request.Prefix,
            Verify = last.Request.Verifies,
            State = isRunning ? "running" : "done",
            IsWhole = parts.All(part => part.IsWhole) && reports.All(report => report.State != "absent"),
            Started = parts.Min(part => part.Started),
            Seconds = parts.Max(part => part.Elapsed).TotalSeconds,
            Contents = Sum([.. parts.Select(part => part.Contents).OfType<ContentReport>()]),
            Nodes = reports,
        };
    }

    private static HealContentReport? Sum(ContentReport[] parts) => parts.Length == 0 ? null : new()
    {
        Intact = parts.Sum(part => part.Intact),
        Damaged = parts.Sum(part => part.Damaged),
        CustomerKey = parts.Sum(part => part.CustomerKey),
        MissingMasterKey = parts.Sum(part => part.MissingMasterKey),
        ForeignEtag = parts.Sum(part => part.ForeignETag),
        Unreadable = parts.Sum(part => part.Unreadable),
        DamagedObjects =
        [
            .. parts.SelectMany(part => part.DamagedVersions)
                .OrderBy(each => each.Bucket, StringComparer.Ordinal)
                .ThenBy(each => each.Key, StringComparer.Ordinal)
                .Select(each => new DamagedObject
                {
                    Bucket = each.Bucket, Key = each.Key, Version = each.Version, Problem = each.IsContentWrong ? "content" : "shards",
                }),
        ],
    };

    private static HealNodeReport Of(NodeJobs node, string id) =>
        node.Check is { } check && check.Request.Id == id
            ? new HealNodeReport
            {
                Node = node.Node,
                State = check.IsRunning ? "running" : "done",
                Progress = check.Progress,
                Checked = check.Looks,
                Bytes = check.Bytes,
                Repaired = check.Repaired,
                Unrepaired = check.Unrepaired,
                UnrepairedObjects = check.UnrepairedNames,
                AbsentDrives = check.AbsentDrives,
            }
            : new HealNodeReport { Node = node.Node, State = "absent" };

    private static JobReport Of(JobStatus job) => new()
    {
        Name = job.Name,
        Drive = job.Drive,
        State = job.State switch
        {
            JobState.Running => "running",
            JobState.Failing => "failing",
            _ => "idle",
        },
        Progress = job.Progress.Share,
        RemainingSeconds = job.Progress.Remaining?.TotalSeconds,
        Detail = job.Progress.Text,
        Ended = job.Ended,
        Error = job.Error,
        ErrorAt = job.ErrorAt,
        SetAside = job.SetAside,
        SetAsideRecords = job.SetAsideNames,
    };
}
