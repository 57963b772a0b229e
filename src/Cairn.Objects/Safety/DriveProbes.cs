using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Local;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Safety;

/// <summary>Finds the drives of this node that are open but do not complete writes, such as one whose file system is frozen.</summary>
/// <remarks>Concurrency: any caller. Callers share the running probe of a drive, so a device that hangs holds one thread.</remarks>
internal sealed class DriveProbes(IReadOnlyList<DriveBay> bays, TimeProvider time)
{
    /// <summary>Far longer than a sync of a busy hard disk, and short enough for the asking node's own timeout.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private readonly Dictionary<DriveBay, Probe> _probes = [];

    /// <returns>The ids of those drives.</returns>
    public async Task<string[]> FindStalledAsync()
    {
        bool[] isStalled = await Task.WhenAll(bays.Select(IsStalledAsync));
        return [.. bays.Where((_, index) => isStalled[index]).Select(bay => bay.Id.ToString())];
    }

    private async Task<bool> IsStalledAsync(DriveBay bay)
    {
        if (bay is not { State: DriveState.Online or DriveState.Recovering, Drive: { } drive })
        {
            return false;
        }

        Probe? probe;
        lock (_gate)
        {
            if (!_probes.TryGetValue(bay, out probe) || probe.Result.IsCompleted || probe.Drive != drive)
            {
                probe = new Probe(drive, time.GetTimestamp(), drive.ProbeWritesAsync().AsTask());
                _probes[bay] = probe;
            }
        }

        TimeSpan left = Timeout - time.GetElapsedTime(probe.Started);
        return left <= TimeSpan.Zero || !await probe.Result.EndsWithinAsync(left, time) || !await probe.Result;
    }

    private sealed record Probe(LocalDrive Drive, long Started, Task<bool> Result);
}
