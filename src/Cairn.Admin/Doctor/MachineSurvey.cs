using System.Globalization;
using System.Runtime.InteropServices;
using Cairn.Admin.Calls;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Telemetry;

namespace Cairn.Admin.Doctor;

/// <summary>Gathers the facts about this node that the doctor judges. It only reads.</summary>
/// <remarks>Concurrency: any caller. Callers share a running look at a drive, so a device that hangs holds one thread.</remarks>
internal sealed class MachineSurvey(ApiParts parts, AdminServices services)
{
    private const string Limits = "/proc/self/limits";

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Task<DriveMount?>> _looks = new(StringComparer.Ordinal);

    public async ValueTask<MachineReport> ReadAsync(CancellationToken cancellationToken)
    {
        MetricReading reading = await services.Metrics.ReadAsync(cancellationToken);
        NodeAdvice own = await NodeExamination.RunAsync(services, parts.Time, cancellationToken);
        string[] paths = [.. (reading.Own?.Drives ?? []).Select(drive => drive.Path).OfType<string>().Order(StringComparer.Ordinal)];
        DriveMount?[] mounts = await Task.WhenAll(paths.Select(path => FindMountAsync(path, cancellationToken)));
        return new MachineReport
        {
            Node = reading.Node,
            Version = parts.Cluster.Version,
            Platform = $"{RuntimeInformation.OSDescription}, kernel {Environment.OSVersion.Version}, {RuntimeInformation.OSArchitecture}",
            Processors = Environment.ProcessorCount,
            MemoryBytes = parts.Memory.Limit.Bytes,
            Memory = reading.Memory,
            OpenFiles = reading.Process.OpenFiles,
            OpenFileLimit = ReadOpenFileLimit(),
            ClockDeviationSeconds = reading.Own?.ClockDeviationSeconds,
            RoundTripsMs = reading.Cluster.Nodes
                .Where(node => node.Name != reading.Node && (ClusterAdvice.IsAway(node) || node.RoundTripMs is not null))
                .ToDictionary(node => node.Name, node => ClusterAdvice.IsAway(node) ? null : node.RoundTripMs),
            Mounts = [.. mounts.OfType<DriveMount>()],
            UnknownMounts = [.. paths.Where((_, index) => mounts[index] is null)],
            // The doctor judges clocks itself, and names their nodes.
            Advice =
            [
                .. own.Advice.Where(advice => advice.Code != "clock"),
                .. NetworkAdvice.FindQuarantined(reading.Cluster.Nodes, reading.Node),
            ],
        };
    }

    // See: proc_pid_limits(5). The soft limit comes first.
    private static long? ReadOpenFileLimit() => (File.Exists(Limits) ? File.ReadLines(Limits) : [])
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is ["Max", "open", "files", string soft, ..]
            && long.TryParse(soft, CultureInfo.InvariantCulture, out long limit) ? limit : (long?)null)
        .Max();

    private async Task<DriveMount?> FindMountAsync(string path, CancellationToken cancellationToken)
    {
        Task<DriveMount?>? look;
        lock (_gate)
        {
            if (!_looks.TryGetValue(path, out look) || look.IsCompleted)
            {
                _looks[path] = look = Task.Run(() => parts.Setup?.FindMount(path), CancellationToken.None);
            }
        }

        try
        {
            return await look.WaitAsync(LiveLimits.SearchTime / 2, parts.Time, cancellationToken);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }
}
