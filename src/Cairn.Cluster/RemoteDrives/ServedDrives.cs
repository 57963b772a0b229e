using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Drives;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Cluster.RemoteDrives;

/// <summary>The drives of this node that other nodes may use.</summary>
/// <remarks>Concurrency: thread-safe. The set of drives is replaced atomically.</remarks>
public sealed class ServedDrives
{
    private readonly long _maxBytes;
    private volatile ServedDrive[] _drives;

    /// <param name="drives">The drives.</param>
    /// <param name="maxBytes">
    /// How much memory the calls to one drive may hold. Further calls get the response Busy.
    /// </param>
    public ServedDrives(IEnumerable<IDrive> drives, long maxBytes = ServedDrive.MaxBytes)
    {
        _maxBytes = Math.Min(maxBytes, ServedDrive.MaxBytes);
        _drives = Wrap(drives);
    }

    /// <summary>Counts the calls, which are all that this node sees of the clients of other nodes.</summary>
    public ClientProgress? Clients { get; init; }

    /// <summary>Replaces the set of served drives. Calls in progress finish on the drive on which they began.</summary>
    public void Replace(IEnumerable<IDrive> drives) => _drives = Wrap(drives);

    internal ServedDrive? Find(DriveId id)
    {
        foreach (ServedDrive drive in _drives)
        {
            if (drive.Drive.Id == id)
            {
                return drive;
            }
        }

        return null;
    }

    internal ToldState[] States(TimeProvider time) =>
        [.. _drives.Select(served => new ToldState(served.Drive.Id, served.Drive.State, !served.Stalls.Check(time)))];

    private ServedDrive[] Wrap(IEnumerable<IDrive> drives) => [.. drives.Select(drive => new ServedDrive(drive, _maxBytes))];
}
