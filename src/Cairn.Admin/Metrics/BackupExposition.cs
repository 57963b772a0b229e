using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Telemetry.Metrics;

namespace Cairn.Admin.Metrics;

/// <summary>Writes the metrics of the scheduled backup.</summary>
internal static class BackupExposition
{
    public static void Write(MetricWriter writer, BackupReport backup)
    {
        writer.Write(CairnMetrics.BackupConfigured, backup.State == BackupReports.Off ? 0 : 1);
        writer.Write(CairnMetrics.BackupFailing, backup.State == BackupReports.Failing ? 1 : 0);
        writer.Write(CairnMetrics.BackupOverdue, backup.IsOverdue ? 1 : 0);
        writer.Write(CairnMetrics.BackupAge, backup.AgeSeconds);
        writer.Begin(CairnMetrics.BackupLastSuccess);
        foreach (BackupTaskReport task in backup.Tasks.Where(task => task.LastSuccess is not null))
        {
            writer.Add(task.LastSuccess!.Value.ToUnixTimeSeconds(), ("task", task.Name));
        }
    }
}
