using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;

namespace Cairn.Http.Hosting;

/// <summary>Sits between TLS and a socket, and sends the records of a large response in batches.</summary>
/// <remarks>
/// SslStream writes 32 KiB at a time, and Kestrel would send each write separately, with a system call and a change of threads.
/// Only writes of at least a full record are held back. They are part of a response or a handshake, and both end with a flush.
/// </remarks>
public sealed class TlsRecordWriter(PipeWriter socket) : PipeWriter
{
    /// <summary>The encrypted bytes that a connection holds back at most. A download reserves them in the memory budget.</summary>
    public const int BatchBytes = 256 << 10;

    private const int FullRecordBytes = 16 << 10;

    /// <summary>The connection middleware. Add it directly before TLS.</summary>
    internal static Task AttachAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        connection.Transport = new Transport(connection.Transport.Input, new TlsRecordWriter(connection.Transport.Output));
        return next(connection);
    }

    public override ValueTask<FlushResult> WriteAsync(ReadOnlyMemory<byte> source, CancellationToken cancellationToken = default)
    {
        if (source.Length < FullRecordBytes || socket.UnflushedBytes + source.Length >= BatchBytes)
        {
            return socket.WriteAsync(source, cancellationToken);
        }

        socket.Write(source.Span);
        return default;
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) =>
        socket.FlushAsync(cancellationToken);

    public override Memory<byte> GetMemory(int sizeHint = 0) => socket.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => socket.GetSpan(sizeHint);

    public override void Advance(int bytes) => socket.Advance(bytes);

    public override void CancelPendingFlush() => socket.CancelPendingFlush();

    public override void Complete(Exception? exception = null) => socket.Complete(exception);

    private sealed record Transport(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
