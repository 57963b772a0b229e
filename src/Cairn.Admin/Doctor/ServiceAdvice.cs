using Cairn.Admin.Calls;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Delivery.Replication;
using Cairn.Http.Errors;
using Cairn.Objects.Events;

namespace Cairn.Admin.Doctor;

/// <summary>Finds what fails beside the drives and nodes: tables, the backup, replication targets and event targets.</summary>
internal static class ServiceAdvice
{
    private const string Bad = "bad";

    /// <summary>The reading with its failing services. Without a quorum all of them fail, and nobody is asked.</summary>
    public static async Task<MetricReading> AddAsync(MetricReading reading, AdminServices services, CancellationToken cancellationToken)
    {
        if (reading.Quorum is not { CanRead: true, CanWrite: true })
        {
            return reading;
        }

        // The metrics give up on slow drives, but the verdict must not miss a failing backup.
        BackupReport? backup = await services.Metrics.ReadBackupAsync(cancellationToken);
        List<Advice> failing = await FindAsync(services, reading.Node, cancellationToken);
        if (backup?.Problem is { } problem)
        {
            failing.Add(new Advice("backupFailing", "Backup", problem, Bad));
        }

        return reading with { Backup = backup, FailingServices = failing };
    }

    private static async Task<List<Advice>> FindAsync(AdminServices services, string node, CancellationToken cancellationToken)
    {
        List<Advice> found = [];
        if (services.Tables is { } tables && await tables.FindProblemAsync() is { } problem)
        {
            found.Add(new Advice("tablesFailing", $"Tables on {node}", problem, Bad));
        }

        try
        {
            foreach (RemoteTarget target in (await RemoteTargets.FindAllAsync(services.Store, cancellationToken)).OrThrow())
            {
                if (await services.Targets.ReportAsync(target, cancellationToken) is { State: "failing" } report)
                {
                    string cause = report.Error ?? "it rejects some objects";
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
