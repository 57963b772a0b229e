using Cairn.Admin.Calls;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Objects.Layout;

namespace Cairn.Admin.Doctor;

/// <summary>Finds the problems that only this node knows of, for the verdict and the doctor.</summary>
internal static class NodeExamination
{
    public static async ValueTask<NodeAdvice> RunAsync(AdminServices services, TimeProvider time, CancellationToken cancellationToken)
    {
        MetricReading reading = await services.Metrics.ReadAsync(cancellationToken);
        Advice[] advice =
        [
            .. ClusterAdvice.FindOwn(reading, time.GetUtcNow()),
            .. await ServiceAdvice.FindOwnAsync(reading, services),
            .. await LossAdvice.FindOwnAsync(services.Store.Lost),
        ];
        Dictionary<string, string> paths = (reading.Own?.Drives ?? [])
            .Where(drive => drive.Path is not null)
            .ToDictionary(drive => drive.Id, drive => drive.Path!);
        return new NodeAdvice(advice, paths)
        {
            DrivesOnOneDevice = new DriveConditions { Space = reading.Space }.FindSharedDisks(services.Cluster.Layout)
                .Select(sharing => sharing.Length).DefaultIfEmpty().Max(),
            CodeChangeWaitsFor = reading.Cluster.Layout.CodeChange?.WaitsFor,
            CanEncrypt = services.Store.MasterKeys?.GetReport().Keys.Count > 0,
            CanDecrypt = reading.Keys is { Missing.Count: 0, Unknown: not null } ? null : reading.Keys.Missing.Count == 0,
        };
    }
}
