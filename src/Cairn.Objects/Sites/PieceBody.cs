using Cairn.Objects.Engine.Data;
using Cairn.Objects.Records;
using Cairn.Primitives.Checksums;

namespace Cairn.Objects.Sites;

/// <summary>The stored bytes of one piece of a write, on their way from another site or another register.</summary>
/// <remarks>
/// Failure: DataUnavailableException if the bytes contradict the MD5 or the checksum in the record.
/// Not checked: encrypted data, which is authenticated when it is read, and a version with a foreign ETag and no checksum.
/// </remarks>
/// <param name="write">What they belong to.</param>
/// <param name="piece">Index of the piece.</param>
/// <param name="read">Gets a run; null: the write is gone.</param>
/// <param name="readsAhead">False if the runs must be requested one after the other.</param>
internal sealed class PieceBody(SharedWrite write, int piece, Func<PieceRange, Task<ReadOnlyMemory<byte>?>> read, bool readsAhead)
    : IObjectBody, IAsyncDisposable
{
    /// <summary>The runs that are requested at once.</summary>
    private const int MostAhead = 4;

    private readonly long _size = write.Record.Pieces[piece].Size;
    private readonly Queue<(int Count, Task<ReadOnlyMemory<byte>?> Bytes)> _ahead = [];
    private readonly Md5 _md5 = new();
    private readonly ChecksumHash? _checksum = StartChecksum(write.Record);
    private ReadOnlyMemory<byte> _rest;
    private long _asked;

    public long? Length => _size;

    /// <summary>The source has said that it holds the write no longer.</summary>
    public bool IsGone { get; private set; }

    // The ETag of encrypted data, or one that another store gave, says nothing of the stored bytes.
    private ETag? Expected => write.Record.Fields.Encryption is not null ? null
        : write.Record.Parts.Count > 0 ? write.Record.Parts[piece].ETag
        : write.Record.Fields.Origin is null ? write.Record.ETag
        : null;

    public async ValueTask<int> ReadAsync(Memory<byte> destination, CancellationToken cancellationToken)
    {
        while (_asked < _size && _ahead.Count < (readsAhead ? MostAhead : _rest.IsEmpty ? 1 : 0))
        {
            int count = (int)Math.Min(_size - _asked, PieceRange.MostBytes);
            _ahead.Enqueue((count, read(new PieceRange(write.Id.Birth, piece, _asked, count))));
            _asked += count;
        }

        if (_rest.IsEmpty && _ahead.TryDequeue(out (int Count, Task<ReadOnlyMemory<byte>?> Bytes) next))
        {
            ReadOnlyMemory<byte>? bytes = await next.Bytes;
            IsGone = bytes is null;
            _rest = bytes?.Length == next.Count ? bytes.Value : throw new IOException("The version's data is no longer available.");
        }

        int length = Math.Min(_rest.Length, destination.Length);
        _rest[..length].CopyTo(destination);
        _rest = _rest[length..];
        return length;
    }

    public ValueTask HashAsync(ReadOnlyMemory<byte> bytes)
    {
        _md5.Append(bytes.Span);
        _checksum?.Append(bytes.Span);
        return ValueTask.CompletedTask;
    }

    public ValueTask<BodyDigest> FinishAsync(CancellationToken cancellationToken)
    {
        byte[] md5 = new byte[ETag.Md5Size];
        _md5.WriteDigest(md5);
        if (Expected is { } expected && expected != ETag.Of(md5, partCount: 0))
        {
            throw new DataUnavailableException("The received data does not match the MD5 of its version.");
        }

        if (_checksum is not null && !write.Record.Checksum!.Value.Span.SequenceEqual(_checksum.Finish()))
        {
            throw new DataUnavailableException("The received data does not match the checksum of its version.");
        }

        return ValueTask.FromResult(new BodyDigest(md5, null));
    }

    public async ValueTask DisposeAsync()
    {
        _checksum?.Dispose();
        while (_ahead.TryDequeue(out (int Count, Task<ReadOnlyMemory<byte>?> Bytes) next))
        {
            try
            {
                await next.Bytes;
            }
            catch (Exception failure) when (failure is IOException or OperationCanceledException)
            {
                // The failure that ended the copy is on its way already.
                continue;
            }
        }
    }

    // The checksum replaces an ETag that another store gave. Every upload through S3 gets one, even if the client sends none.
    private static ChecksumHash? StartChecksum(VersionRecord record) =>
        record is { Checksum.Type: ChecksumType.FullObject, Parts.Count: 0, Fields: { Origin: not null, Encryption: null } }
            ? ChecksumHash.TryStart(record.Checksum.Algorithm)
            : null;
}
