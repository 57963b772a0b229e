using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Records;
using Cairn.Primitives.Checksums;

namespace Cairn.Objects.Writes;

/// <summary>The bytes of a stored version on their way into another one.</summary>
/// <remarks>
/// Reading and writing overlap through a pipe that holds a bounded run of bytes. Disposing ends the reading, whether
/// the copy came to its end or not.
/// </remarks>
internal sealed class CopyBody(
    ObjectDataReader? source, VersionRecord record, ObjectEncryption? encryption, ChecksumAlgorithm? checksum)
    : IObjectBody, IAsyncDisposable
{
    private readonly CopyPipe _pipe = new();
    private readonly CancellationTokenSource _abandoned = new();
    private readonly Md5 _md5 = new();
    private readonly ChecksumHash? _hash = checksum is { } algorithm ? ChecksumHash.TryStart(algorithm) : null;
    private Task? _feeding;
    private long _size;

    public long? Length => record.Size;

    public async ValueTask<int> ReadAsync(Memory<byte> destination, CancellationToken cancellationToken)
    {
        if (source is null)
        {
            return 0;
        }

        _feeding ??= FeedAsync(source);
        return await _pipe.ReadAsync(destination, cancellationToken);
    }

    public ValueTask HashAsync(ReadOnlyMemory<byte> bytes)
    {
        Hash(bytes.Span);
        return ValueTask.CompletedTask;
    }

    private void Hash(ReadOnlySpan<byte> bytes)
    {
        _size += bytes.Length;
        _pipe.NoteStored(bytes);
        _md5.Append(bytes);
        _hash?.Append(bytes);
    }

    /// <exception cref="DataUnavailableException">The bytes are not those that the source's record describes.</exception>
    public ValueTask<BodyDigest> FinishAsync(CancellationToken cancellationToken)
    {
        _pipe.Verify();
        byte[] md5 = new byte[ETag.Md5Size];
        _md5.WriteDigest(md5);
        ObjectChecksum? copied = _hash is null
            ? null
            : new ObjectChecksum(checksum!.Value, ChecksumType.FullObject, _hash.Finish());

        // The ETag that another store gave a version need not be the MD5 of its bytes.
        bool hasDigest = record.ETag.PartCount == 0 && record.Fields.Origin is null;
        bool isWhole = _size == record.Size
            && (!hasDigest || (encryption?.ETagOf(md5) ?? ETag.Of(md5, partCount: 0)) == record.ETag);
        return isWhole
            ? ValueTask.FromResult(new BodyDigest(md5, copied))
            : throw new DataUnavailableException("The source's data does not match its size and MD5.");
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
        _hash?.Dispose();
        if (source is not null)
        {
            await source.DisposeAsync();
        }
    }

    private async Task FeedAsync(ObjectDataReader bytes)
    {
        try
        {
            bytes.IsChecked = true;
            await bytes.CopyToAsync(_pipe, 0, record.Size, _abandoned.Token);
            await _pipe.CompleteAsync();
        }
        catch (Exception e)
        {
            // The reading end throws it, which is where the copy waits.
            await _pipe.CompleteAsync(e);
        }
    }
}
