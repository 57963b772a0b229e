using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Cluster.RemoteDrives;

/// <summary>Provides the drives of one other node over one link, and tracks their states.</summary>
/// <remarks>
/// Invariants: a drive is Offline while the link is down. After the link comes up, the drive stays Offline until the
/// other node reports its state.
/// Concurrency: thread-safe.
/// </remarks>
public sealed class RemoteNode
{
    private readonly Lock _gate = new();
    private readonly Dictionary<DriveId, RemoteDrive> _drives = [];
    private Dictionary<DriveId, ToldState> _told = [];
    private int _tellings;

    /// <param name="link">
    /// The link, which must not be started yet, so that no message is missed. The caller still owns it.
    /// </param>
    /// <param name="time">Measures the timeouts of the few calls that have no deadline from their caller.</param>
    /// <param name="options">The limits for shard transfers.</param>
    public RemoteNode(NodeLink link, TimeProvider time, RemoteDriveOptions options)
    {
        ArgumentNullException.ThrowIfNull(link);
        Link = link;
        Time = time;
        Options = options;
        link.Subscribe(ServiceNumbers.Drives, Receive);
        link.Changed += OnLinkChanged;
    }

    public NodeLink Link { get; }

    /// <summary>The number of state reports that have arrived so far.</summary>
    internal int Tellings => Volatile.Read(ref _tellings);

    internal TimeProvider Time { get; }

    internal RemoteDriveOptions Options { get; }

    /// <summary>
    /// Returns the proxy for a drive, whether or not the other node has that drive. The same ID yields the same object
    /// until it is disposed.
    /// </summary>
    public RemoteDrive GetDrive(DriveId id)
    {
        lock (_gate)
        {
            if (!_drives.TryGetValue(id, out RemoteDrive? drive))
            {
                drive = new RemoteDrive(this, id);
                _drives.Add(id, drive);
                if (_told.TryGetValue(id, out ToldState told))
                {
                    drive.NoteTold(told);
                }
            }

            return drive;
        }
    }

    /// <summary>Removes a disposed proxy, so that the next GetDrive creates a new one.</summary>
    internal void Remove(RemoteDrive drive)
    {
        lock (_gate)
        {
            if (_drives.TryGetValue(drive.Id, out RemoteDrive? held) && ReferenceEquals(held, drive))
            {
                _drives.Remove(drive.Id);
            }
        }
    }

    private void OnLinkChanged(NodeLink link)
    {
        if (link.IsConnected)
        {
            return;
        }

        // States that were reported over the lost connection may not be valid for the next one.
        RemoteDrive[] drives;
        lock (_gate)
        {
            _told = [];
            drives = [.. _drives.Values];
        }

        foreach (RemoteDrive drive in drives)
        {
            drive.NoteTold(new ToldState(drive.Id, DriveState.Offline));
        }
    }

    private void Receive(byte operation, ReadOnlyMemory<byte> message)
    {
        if (operation != (byte)DriveCallKind.States)
        {
            return;
        }

        ByteReader reader = MessageFormat.Reader(message);
        ToldState[] states = DriveReplyCodec.ReadStates(ref reader);
        DriveReplyCodec.ReadKeepingUp(ref reader, states);
        Dictionary<DriveId, ToldState> told = states.ToDictionary(state => state.Drive);
        RemoteDrive[] drives;
        Interlocked.Increment(ref _tellings);
        lock (_gate)
        {
            _told = told;
            drives = [.. _drives.Values];
        }

        foreach (RemoteDrive drive in drives)
        {
            drive.NoteTold(told.GetValueOrDefault(drive.Id, new ToldState(drive.Id, DriveState.Offline)));
        }
    }
}
