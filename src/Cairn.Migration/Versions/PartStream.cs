using System.Runtime.ExceptionServices;
using Cairn.Migration.Sources;

namespace Cairn.Migration.Versions;

/// <summary>The next bytes of a version's content, as the body of one request. Disposing it leaves the content open.</summary>
/// <remarks>
/// Invariant: the last part holds back its final bytes until the content has ended without an error. The target therefore never
/// receives a complete body from a source that reports damage at the end.
/// </remarks>
internal sealed class PartStream(Stream content, long size, bool isLast, Action<int> onRead) : ForwardStream
{
    private long _remaining = size;

    /// <summary>The source's exception, which the HTTP client would report as a failure of the target.</summary>
    public ExceptionDispatchInfo? Failure { get; private set; }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_remaining == 0 || buffer.IsEmpty)
        {
            return 0;
        }

        try
        {
            int read = await content.ReadAsync(buffer[..(int)Math.Min(buffer.Length, _remaining)], cancellationToken);
            _remaining -= read;
            if (read == 0 || (_remaining == 0 && isLast && await content.ReadAsync(new byte[1], cancellationToken) > 0))
            {
                throw new InvalidDataException("The content in the source does not have the size that the source lists.");
            }

            onRead(read);
            return read;
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            Failure = ExceptionDispatchInfo.Capture(failure);
            throw;
        }
    }
}
