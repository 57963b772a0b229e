using System.Buffers.Binary;
using System.Net.Security;
using Cairn.TablesApi.Calls;

namespace Cairn.TablesApi.Postgres.Wire;

/// <summary>Frames the messages of one connection.</summary>
/// <remarks>
/// Invariant: the channel does not read ahead before the sign-in, so bytes that were sent before the TLS handshake cannot
/// pass as encrypted messages.
/// See: PostgreSQL's manual, "Frontend/Backend Protocol".
/// </remarks>
internal sealed class MessageChannel(Stream stream) : IAsyncDisposable
{
    private const int FlushBytes = 32 << 10;
    private const int ReadAheadBytes = 8 << 10;

    /// <summary>A client that stalls in the middle of a transfer holds memory and a result file, so it is disconnected.</summary>
    private static readonly TimeSpan TransferTimeout = TimeSpan.FromMinutes(2);

    private readonly byte[] _header = new byte[sizeof(int)];
    private Stream _stream = stream;
    private FieldWriter _output = new();
    private int _unreadBytes;
    private byte[] _input = new byte[1];
    private ReadOnlyMemory<byte> _ahead;

    public bool IsEncrypted => _stream is SslStream;

    public bool HasUnreadBody => _unreadBytes > 0;

    public bool NeedsFlush => _output.Written.Length >= FlushBytes;

    /// <summary>Counts the flushes, after each of which the client may have waited for any length of time.</summary>
    public long Flushes { get; private set; }

    public async Task EncryptAsync(SslServerAuthenticationOptions options, CancellationToken cancellationToken)
    {
        SslStream tls = new(_stream);
        _stream = tls;
        try
        {
            await tls.AuthenticateAsServerAsync(options, cancellationToken);
        }
        catch (Exception failure) when (ClientGoneException.IsCause(failure))
        {
            throw new ClientGoneException(failure);
        }
    }

    /// <summary>Lets one read of the connection fetch many messages. Call this only after the sign-in.</summary>
    public void BeginReadingAhead() => _input = new byte[ReadAheadBytes];

    /// <summary>Waits for the type of the next message, which the next read returns again.</summary>
    public async ValueTask<char> PeekTypeAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_ahead.IsEmpty)
            {
                _ahead = _input.AsMemory(0, await _stream.ReadAtLeastAsync(_input, 1, throwOnEndOfStream: true, cancellationToken));
            }
        }
        catch (Exception failure) when (ClientGoneException.IsCause(failure))
        {
            throw new ClientGoneException(failure);
        }

        return (char)_ahead.Span[0];
    }

    public async Task<char> ReadTypeAsync(CancellationToken cancellationToken)
    {
        char type = await PeekTypeAsync(cancellationToken);
        _ahead = _ahead[1..];
        return type;
    }

    /// <summary>Reads the length field and returns the size of the body that follows it.</summary>
    public async Task<int> ReadSizeAsync(int maxBytes, CancellationToken cancellationToken)
    {
        await FillAsync(_header, cancellationToken);
        long size = (long)BinaryPrimitives.ReadUInt32BigEndian(_header) - sizeof(int);
        _unreadBytes = size >= 0 && size <= maxBytes
            ? (int)size
            : throw SqlStateException.Malformed($"its size must be 0 to {maxBytes} bytes");
        return _unreadBytes;
    }

    public async Task<FieldReader> ReadBodyAsync(CancellationToken cancellationToken)
    {
        byte[] body = new byte[_unreadBytes];
        await FillAsync(body, cancellationToken);
        _unreadBytes = 0;
        return new FieldReader(body);
    }

    /// <summary>Reads as much of the body as fits into the buffer, and returns the number of bytes.</summary>
    public async Task<int> ReadBodyAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        int count = Math.Min(buffer.Length, _unreadBytes);
        await FillAsync(buffer[..count], cancellationToken);
        _unreadBytes -= count;
        return count;
    }

    /// <summary>Discards the body of the current message, unless it has been read.</summary>
    public async Task SkipBodyAsync(CancellationToken cancellationToken)
    {
        while (_unreadBytes > 0)
        {
            byte[] piece = new byte[Math.Min(_unreadBytes, FlushBytes)];
            await FillAsync(piece, cancellationToken);
            _unreadBytes -= piece.Length;
        }
    }

    /// <summary>Queues the single byte that accepts or declines encryption.</summary>
    public void SendByte(char value) => _output.Byte(value);

    /// <summary>Queues a message until the next flush.</summary>
    public void Send(BackendMessage type, FieldWriter? body = null)
    {
        ReadOnlySpan<byte> bytes = body is null ? [] : body.Written.Span;
        _output.Byte((int)type).Int32(sizeof(int) + bytes.Length).Bytes(bytes);
    }

    /// <summary>Queues the message that begins a COPY in either direction.</summary>
    public void SendCopyResponse(BackendMessage type, bool isBinary, int columnCount)
    {
        FieldWriter body = new FieldWriter().Byte(isBinary ? 1 : 0).Int16(columnCount);
        for (int index = 0; index < columnCount; index++)
        {
            body.Int16(isBinary ? 1 : 0);
        }

        Send(type, body);
    }

    public void SendError(SqlStateException error, bool isFatal) =>
        Send(BackendMessage.ErrorResponse, Report(isFatal ? "FATAL" : "ERROR", error));

    public void SendWarning(string message) => Send(BackendMessage.NoticeResponse, Report("WARNING", new(SqlState.Warning, message)));

    /// <summary>Sends the queued messages. Canceling a statement must not interrupt this, because it would cut a message short.</summary>
    public async Task FlushAsync()
    {
        Flushes++;
        using CancellationTokenSource timeout = new(TransferTimeout);
        try
        {
            await _stream.WriteAsync(_output.Written, timeout.Token);
        }
        catch (Exception failure) when (failure is OperationCanceledException || ClientGoneException.IsCause(failure))
        {
            throw new ClientGoneException(failure);
        }

        // An idle connection must not keep the buffer of its largest row.
        _output = _output.Written.Length > 2 * FlushBytes ? new FieldWriter() : _output.Clear();
    }

    public ValueTask DisposeAsync() => _stream.DisposeAsync();

    private static FieldWriter Report(string severity, SqlStateException error)
    {
        FieldWriter fields = new FieldWriter().Byte('S').Text(severity).Byte('V').Text(severity);
        fields.Byte('C').Text(error.State).Byte('M').Text(error.Message);
        return (error.Routine is null ? fields : fields.Byte('R').Text(error.Routine)).Byte(0);
    }

    private Task FillAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        int count = Math.Min(buffer.Length, _ahead.Length);
        _ahead[..count].CopyTo(buffer);
        _ahead = _ahead[count..];
        return count == buffer.Length ? Task.CompletedTask : ReceiveAsync(buffer[count..], cancellationToken);
    }

    private async Task ReceiveAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            ValueTask reading = _stream.ReadExactlyAsync(buffer, timeout.Token);
            if (!reading.IsCompleted)
            {
                // Most messages of a batch have already arrived, and a timer would cost more than reading them.
                timeout.CancelAfter(TransferTimeout);
            }

            await reading;
        }
        catch (Exception failure) when (failure is OperationCanceledException || ClientGoneException.IsCause(failure))
        {
            throw new ClientGoneException(failure);
        }
    }
}
