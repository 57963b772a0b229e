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

        // Commits ask for change notes only once every node supports them, so an older node misses none here.
        bool isNoted = session.Version >= ProtocolRange.WithChanges && HasNoted(requests);
        if (!isNoted && (requests.Count == 1 || session.Version < ProtocolRange.WithBundles))
        {
            return await SendOneByOneAsync(session, requests, cancellationToken);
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

    private async ValueTask<DriveResult<DriveFault[]>> SendOneByOneAsync(
        LinkSession session, IReadOnlyList<CommitRequest> requests, CancellationToken cancellationToken)
    {
        DriveFault[] faults = new DriveFault[requests.Count];
#pragma warning disable CA2012 // All are sent before the first is awaited.
        ValueTask<DriveFault>[] calls = [.. requests.Select(request =>
        {
            Frame frame = Request(DriveCallKind.Commit, CommitCapacity(request));
            DriveRequestCodec.WriteCommit(frame, request);
            return CallForFaultAsync(session, frame, cancellationToken);
        })];
        for (int i = 0; i < faults.Length; i++)
        {
            faults[i] = await calls[i];
        }
#pragma warning restore CA2012

        return faults;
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
