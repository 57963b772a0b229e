using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Registers;

namespace Cairn.Cluster.RemoteDrives;

public sealed partial class RemoteDrive
{
    private async ValueTask<DriveResult<DriveFault[]>> SendCommitsAsync(
        IReadOnlyList<CommitRequest> requests, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (CallSession is not { } session)
        {
            return DriveFault.Offline;
        }

        bool isNoted = HasNoted(requests);
        if (!isNoted && requests is [var only])
        {
            Frame single = Request(DriveCallKind.Commit, CommitCapacity(only));
            DriveRequestCodec.WriteCommit(single, only);
            return new[] { await CallForFaultAsync(session, single, cancellationToken) };
        }

        Frame frame = Request(
            isNoted ? DriveCallKind.NotedCommits : DriveCallKind.Commits, requests.Sum(static request => CommitCapacity(request)));
        if (isNoted)
        {
            DriveRequestCodec.WriteNotedCommits(frame, requests);
        }
        else
        {
            DriveRequestCodec.WriteCommits(frame, requests);
        }

        using DriveReply reply = await CallAsync(session, frame, cancellationToken);
        DriveResult<DriveFault[]> faults = reply.Read(DriveReplyCodec.ReadFaults);
        return faults.IsOk && faults.Value.Length != requests.Count ? DriveFault.Io : faults;
    }

    private static bool HasNoted(IReadOnlyList<CommitRequest> requests)
    {
        for (int i = 0; i < requests.Count; i++)
        {
            if (requests[i].Noted != ChangeKind.None)
            {
                return true;
            }
        }

        return false;
    }

    // Allows for the key, the fixed fields of a commit, and the IDs of the drives that missed it.
    private static int CommitCapacity(CommitRequest request) =>
        request.Key.Encoded.Length + 64 + (request.Missed.Count * 16);
}
