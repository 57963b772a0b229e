using System.Net.Http.Headers;

namespace Cairn.Client.S3;

/// <summary>A stream that takes the place of the body of a response, and is read once from start to end.</summary>
internal abstract class ResponseBody : Stream
{
    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Makes this stream the body of the response, which then owns it. The headers stay as they came.</summary>
    public void ReplaceContentOf(HttpResponseMessage response)
    {
        StreamContent content = new(this);
        foreach ((string name, HeaderStringValues values) in response.Content.Headers.NonValidated)
        {
            foreach (string value in values)
            {
                content.Headers.TryAddWithoutValidation(name, value);
            }
        }

        response.Content = content;
    }

    public abstract override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default);

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    // A caller that chooses to block still gets the timeout, which only an asynchronous read can have.
    public override int Read(byte[] buffer, int offset, int count) =>
        ReadAsync(buffer, offset, count, CancellationToken.None).GetAwaiter().GetResult();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush()
    {
    }
}
