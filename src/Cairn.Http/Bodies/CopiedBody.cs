using Cairn.Http.Calls;
using Cairn.Objects;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Versions;
using Cairn.Primitives.Checksums;

namespace Cairn.Http.Bodies;

/// <summary>A range of a stored object on its way back into the store as a part.</summary>
/// <remarks>Concurrency: one reader.</remarks>
public sealed class CopiedBody : IObjectBody, IAsyncDisposable
{
    private readonly CopyPipe _pipe = new();
    private readonly BodyDigests _digests;
    private readonly CancellationTokenSource _stop;
    private readonly Task _copying;
    private readonly long _length;
    private long _received;

    public CopiedBody(ApiCall call, ObjectReader source, ByteRange range, ChecksumAlgorithm kept)
    {
        _length = range.Length;
        _digests = new BodyDigests(call.GetMd5(range.Length), range.Length, needsSha256: false, claimed: null, kept);
        _stop = CancellationTokenSource.CreateLinkedTokenSource(call.Cancellation);
        _copying = CopyAsync(source, range, _stop.Token);
    }

    public long? Length => _length;

    public async ValueTask<int> ReadAsync(Memory<byte> destination, CancellationToken cancellationToken)
    {
        int size = await _pipe.ReadAsync(destination, cancellationToken);
        _received += size;
        return size;
    }

    public ValueTask HashAsync(ReadOnlyMemory<byte> bytes)
    {
        _pipe.NoteStored(bytes.Span);
        return _digests.AppendAsync(bytes);
    }

    public ValueTask<BodyDigest> FinishAsync(CancellationToken cancellationToken)
    {
        if (_received != _length)
        {
            throw new IOException("The data of the copy source ended unexpectedly.");
        }

        _pipe.Verify();
        _digests.Finish(_received);
        return new ValueTask<BodyDigest>(new BodyDigest(_digests.Md5, _digests.Kept));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _pipe.EndReading();
        await _copying;
        _stop.Dispose();
        _digests.Dispose();
    }

    // Ends the pipe with the failure, which then reaches the store where it reads.
    private async Task CopyAsync(ObjectReader source, ByteRange range, CancellationToken cancellationToken)
    {
        Exception? failure = null;
        try
        {
            source.CheckReads();
            await source.CopyToAsync(_pipe, range.Offset, range.Length, cancellationToken);
        }
        catch (Exception exception)
        {
            failure = exception;
        }

        await _pipe.CompleteAsync(failure);
    }
}
