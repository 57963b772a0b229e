using Cairn.Admin.Calls;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Delivery.Replication;
using Cairn.Http.Errors;
using Cairn.Objects.Events;

namespace Cairn.Admin.Doctor;

/// <summary>
/// Finds what fails beside the drives and nodes: tables, the backup, sites, replication targets and event targets.
/// </summary>
/// <remarks>Without a quorum all of them fail, so they are not examined then.</remarks>
internal static class ServiceAdvice
{
    private const string Bad = "bad";

    /// <summary>Examines the tables, which each node serves by itself.</summary>
    public static async Task<Advice[]> FindOwnAsync(MetricReading reading, AdminServices services)
    {
        if (reading.Quorum is { CanRead: true, CanWrite: true }
            && services.Tables is { } tables
            && await tables.FindProblemAsync() is { } problem)
        {
            return [new Advice("tablesFailing", $"Tables on {reading.Node}", problem, Bad)];
        }

        return [];
    }

    /// <summary>Examines the services whose state is in the store, and therefore the same on every node.</summary>
    public static async Task<(BackupReport? Backup, IReadOnlyList<Advice> Advice)> FindSharedAsync(
        MetricReading reading, AdminServices services, CancellationToken cancellationToken)
    {
        if (reading.Quorum is not { CanRead: true, CanWrite: true })
        {
            return (reading.Backup, []);
        }

        // The metrics give up on slow drives, but the verdict must not miss a failing backup.
        BackupReport? backup = await services.Metrics.ReadBackupAsync(cancellationToken);
        List<Advice> failing = await FindFailingTargetsAsync(services, cancellationToken);
        failing.AddRange(
            from other in services.Site?.GetStatus().Others ?? []
            where other.Obstacle is not null
            select new Advice(
                "replicationFailing", $"Replication with site {other.Member.Name}", other.Obstacle!, Bad));
        if (backup is null)
        {
            failing.Add(new Advice(SafetyAdvice.Unknown, "Backup", "The state of the backup cannot be read.", ClusterAdvice.Warn));
        }
        else if (backup.Problem is { } problem)
        {
            failing.Add(new Advice("backupFailing", "Backup", problem, Bad));
        }

        return (backup, failing);
    }

    private static async Task<List<Advice>> FindFailingTargetsAsync(AdminServices services, CancellationToken cancellationToken)
    {
        List<Advice> found = [];
        try
        {
            foreach (RemoteTarget target in (await RemoteTargets.FindAllAsync(services.Store, cancellationToken)).OrThrow())
            {
                if (await services.Targets.ReportAsync(target, cancellationToken) is { State: "failing" } report)
                {
                    string cause = report.Error
                        ?? (report.Refused.Count > 0 ? "it rejects some objects" : "it has copies that are newer than this store's state");
                    found.Add(new Advice(
                        "replicationFailing",
                        $"Replication of {report.Bucket} to {report.Address}",
                        $"The target is failing: {cause}. See 'cairn admin replication status'.",
                        Bad));
                }
            }

            foreach (DeliveryStatus status in (await services.Store.Events.ReadStatusAsync(cancellationToken)).OrThrow())
            {
                if ((status.Delivery.Error ?? status.Delivery.Quarantined?[0].Problem) is { } cause)
                {
                    found.Add(new Advice(
                        "eventsFailing", $"Events to {status.Target}", $"The target is failing: {cause}. See 'cairn admin events'.", Bad));
                }
            }
        }
        catch (S3Exception failure)
        {
            string cause = $"The state of replication and event delivery cannot be read. {failure.Error.Message}";
            found.Add(new Advice("replicationFailing", "Replication and events", cause, Bad));
        }

        return found;
    }
}
