namespace Cairn.Objects.Engine.Data;

/// <summary>Supplies the bytes of one stored piece to the write that encodes them again.</summary>
/// <remarks>
/// Invariants: the bytes are checked from the drives that deliver them to the drives that store them. See
/// docs/design/integrity.md. No MD5 is computed, because the record keeps its digests.
/// Ownership: disposing the body stops the read. The source stays open for the next piece.
/// </remarks>
/// <param name="source">A reader of the piece. It decrypts only if the write encrypts again.</param>
/// <param name="offset">The start of the piece in the source, in bytes.</param>
/// <param name="sizeBytes">The size of the piece.</param>
/// <param name="pace">Throttles the work in favor of clients. If null, the work is not throttled.</param>
internal sealed class StoredPieceBody(ObjectDataReader source, long offset, long sizeBytes, WorkPace? pace)
    : IObjectBody, IAsyncDisposable
{
    private readonly CopyPipe _pipe = new();
    private readonly CancellationTokenSource _abandoned = new();
    private Task? _feeding;

    public long? Length => sizeBytes;

    public async ValueTask<int> ReadAsync(Memory<byte> destination, CancellationToken cancellationToken)
    {
        _feeding ??= FeedAsync();
        int count = await _pipe.ReadAsync(destination, cancellationToken);
        if (pace is not null && count > 0)
        {
            await pace.RestAsync(count, cancellationToken);
        }

        return count;
    }

    public ValueTask HashAsync(ReadOnlyMemory<byte> bytes)
    {
        _pipe.NoteStored(bytes.Span);
        return ValueTask.CompletedTask;
    }

    public ValueTask<BodyDigest> FinishAsync(CancellationToken cancellationToken)
    {
        _pipe.Verify();
        return ValueTask.FromResult(new BodyDigest(default, null));
    }

    public async ValueTask DisposeAsync()
    {
        _abandoned.Cancel();
        _pipe.EndReading();
        if (_feeding is not null)
        {
            await _feeding;
        }

        _abandoned.Dispose();
    }

    private async Task FeedAsync()
    {
        try
        {
            await source.CopyToAsync(_pipe, offset, sizeBytes, _abandoned.Token);
            await _pipe.CompleteAsync();
        }
        catch (Exception failure)
        {
            // ReadAsync throws the exception to the write.
            await _pipe.CompleteAsync(failure);
        }
    }
}
