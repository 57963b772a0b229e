namespace Cairn.MinioDrives.Formats;

/// <summary>Presents a sequence of blocks as a stream. Each block needs to be valid only until the next one is requested.</summary>
/// <remarks>
/// Concurrency: a canceled upload can dispose the stream during a read. The lock keeps the pooled buffers until that read ends.
/// Failure: after an exception every further read fails too, so a failure never looks like the end of the data.
/// </remarks>
internal sealed class BlockStream(IEnumerable<ReadOnlyMemory<byte>> blocks) : Stream
{
    private readonly Lock _lock = new();
    private readonly IEnumerator<ReadOnlyMemory<byte>> _blocks = blocks.GetEnumerator();
    private ReadOnlyMemory<byte> _unread;
    private bool _isUsable = true;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override int Read(Span<byte> buffer)
    {
        lock (_lock)
        {
            if (!_isUsable)
            {
                throw new IOException("The stream is closed, or an earlier read failed.");
            }

            _isUsable = false;
            while (_unread.IsEmpty && _blocks.MoveNext())
            {
                _unread = _blocks.Current;
            }

            _isUsable = true;
            int size = Math.Min(buffer.Length, _unread.Length);
            _unread.Span[..size].CopyTo(buffer);
            _unread = _unread[size..];
            return size;
        }
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        lock (_lock)
        {
            _isUsable = false;
            _blocks.Dispose();
        }

        base.Dispose(disposing);
    }
}
