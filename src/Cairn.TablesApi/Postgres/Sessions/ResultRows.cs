using Cairn.Primitives.Memory;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>Sends the rows of a result from its temporary file. Between two rows, it holds only a small buffer.</summary>
internal sealed class ResultRows(Stream lines, RowLayout layout, PortMemory memory, MemoryLease? space) : IDisposable
{
    private const int MaxRowBytes = 16 << 20;

    private readonly byte[] _buffer = new byte[16 << 10];
    private Memory<byte> _unread;

    public RowLayout Layout => layout;

    /// <returns>False if there are no more rows.</returns>
    public async ValueTask<bool> SendNextAsync(MessageChannel channel, CancellationToken cancellationToken)
    {
        int passed = 0, end;
        while ((end = _unread.Span.IndexOf((byte)'\n')) < 0)
        {
            passed += _unread.Length;
            if (passed > MaxRowBytes)
            {
                throw new SqlStateException(SqlState.LimitExceeded, $"A row exceeds {MaxRowBytes >> 20} MiB. Select smaller values.");
            }

            _unread = _buffer.AsMemory(0, await lines.ReadAsync(_buffer, cancellationToken));
            if (_unread.IsEmpty)
            {
                return false;
            }
        }

        using MemoryLease? lease = await memory.ReserveRowAsync(passed + end, cancellationToken);
        Memory<byte> row = _unread[..end];
        if (passed > 0)
        {
            // The row began before this buffer. It is read again now that its size is known and its memory is reserved.
            long next = lines.Position;
            row = new byte[passed + end];
            lines.Position = next - _unread.Length - passed;
            await lines.ReadExactlyAsync(row, cancellationToken);
            lines.Position = next;
        }

        channel.Send(BackendMessage.DataRow, layout.Encode(row));
        _unread = _unread[(end + 1)..];
        if (channel.NeedsFlush)
        {
            await channel.FlushAsync();
        }

        return true;
    }

    public void Dispose()
    {
        lines.Dispose();
        space?.Dispose();
    }
}
