using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Primitives.Codecs;

namespace Cairn.Cluster.RemoteDrives;

/// <summary>Identifies a shard that is open on another node, within one session.</summary>
/// <remarks>
/// The calling node chooses the number, so that it can close the shard even if it never gets the response to the open
/// request.
/// </remarks>
internal sealed class ShardHandle(RemoteDrive drive, LinkSession session)
{
    private readonly ulong _number = session.NextHandle();

    public RemoteDriveOptions Options => drive.Node.Options;

    public RemoteDrive Drive => drive;

    /// <summary>The wire version of the session.</summary>
    public byte Version => session.Version;

    public Frame Request(DriveCallKind kind, int capacity = 0)
    {
        Frame frame = drive.Request(kind, capacity);
        new ByteWriter(frame).Number64(_number);
        return frame;
    }

    /// <param name="opening">The open request. This method takes ownership of the frame.</param>
    /// <param name="closing">
    /// The call that closes the shard if the open request is canceled or ends with an I/O fault.
    /// </param>
    /// <param name="read">Decodes the response.</param>
    /// <param name="cancellationToken">Cancellation leaves nothing open on the other node.</param>
    public async ValueTask<DriveResult<T>> OpenAsync<T>(
        Frame opening, DriveCallKind closing, DriveReply.BodyReader<T> read, CancellationToken cancellationToken)
    {
        try
        {
            using DriveReply reply = await drive.CallAsync(session, opening, cancellationToken);
            DriveResult<T> opened = reply.Read(read);
            if (opened.Fault == DriveFault.Io)
            {
                // The call may have failed after the other node had opened the shard.
                Close(closing);
            }

            return opened;
        }
        catch (Exception failure) when (failure is OperationCanceledException or OutOfMemoryException)
        {
            Close(closing);
            throw;
        }
    }

    /// <summary>Sends a request and waits for the response. Takes ownership of the frame.</summary>
    public ValueTask<DriveReply> CallAsync(Frame request, CancellationToken cancellationToken) =>
        drive.CallAsync(session, request, cancellationToken);

    /// <summary>Sends a request and returns only its fault. Takes ownership of the frame.</summary>
    public async ValueTask<DriveFault> CallForFaultAsync(Frame request, CancellationToken cancellationToken)
    {
        using DriveReply reply = await drive.CallAsync(session, request, cancellationToken);
        return reply.Fault;
    }

    /// <summary>
    /// Closes the handle and waits for the other node. The wait has its own timeout, because no caller sets a deadline.
    /// </summary>
    public async ValueTask CloseAsync(DriveCallKind closing)
    {
        using CancellationTokenSource timeout = new(Options.DiscardTimeout, drive.Node.Time);
        try
        {
            await CallForFaultAsync(Request(closing), timeout.Token);
        }
        catch (OperationCanceledException)
        {
            // The caller does not need to wait any longer. The other node releases the shard when it can.
        }
        catch (OutOfMemoryException)
        {
            EndSession();
        }
    }

    /// <summary>Closes the handle without waiting.</summary>
    public void Close(DriveCallKind closing)
    {
        try
        {
            // If the send queue is full, send a call instead, which waits for space. A full queue must not leave the
            // shard open.
            if (!session.TryPost(Request(closing)))
            {
                _ = CallAndForgetAsync(Request(closing));
            }
        }
        catch (OutOfMemoryException)
        {
            EndSession();
        }
    }

    private async Task CallAndForgetAsync(Frame closing)
    {
        using CallReply reply = await session.CallAsync(closing, CancellationToken.None);
    }

    /// <summary>
    /// Ends the session, which makes the other node close all of the session's shards. A shard that stayed open could
    /// never be healed.
    /// </summary>
    private void EndSession() => _ = session.DisposeAsync().AsTask();
}
