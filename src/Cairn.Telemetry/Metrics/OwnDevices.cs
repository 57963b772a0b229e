using System.Collections.Concurrent;
using Cairn.Client.Admin;

namespace Cairn.Telemetry.Metrics;

/// <summary>Knows which file system holds each drive of this node. Drives that share one fail together and share its space.</summary>
/// <param name="findMount">It may block, so it runs in the background; null if nobody knows the mounts.</param>
public sealed class OwnDevices(Func<string, DriveMount?>? findMount)
{
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(1);

    // By the id and the path of a drive: a replaced disk has a new id.
    private readonly ConcurrentDictionary<(string Id, string Path), Task<DriveMount?>> _mounts = new();

    /// <summary>The devices by the ids of drives, as far as they are known.</summary>
    public async Task<Dictionary<string, string>> FindAsync(IEnumerable<DriveStatus> drives)
    {
        Dictionary<string, string> devices = new(StringComparer.Ordinal);
        foreach (DriveStatus drive in drives.Where(drive => findMount is not null && drive is { Path: not null, State: "online" }))
        {
            if (!_mounts.TryGetValue((drive.Id, drive.Path!), out Task<DriveMount?>? look))
            {
                _mounts[(drive.Id, drive.Path!)] = look = Task.Run(() => findMount!(drive.Path!));
                await Task.WhenAny(look, Task.Delay(Wait));
            }

            if (look.IsCompletedSuccessfully && await look is { } mount)
            {
                devices[drive.Id] = mount.Device;
            }
        }

        return devices;
    }
}
