using System.Globalization;
using Cairn.Migration.Sources;
using Cairn.MinioCiphers;
using Cairn.MinioDrives.Formats;
using Cairn.MinioDrives.Storage;
using Cairn.Primitives.Memory;

namespace Cairn.MinioDrives.Objects;

/// <summary>Decrypts and then decompresses each part of a version, and checks that it has the recorded size.</summary>
internal sealed class ObjectContent
{
    private readonly StoredVersion _version;
    private readonly bool _isCompressed;

    /// <exception cref="InvalidDataException">The metadata already shows that the content cannot be read.</exception>
    public ObjectContent(StoredVersion version, ObjectKey? key)
    {
        VersionEntry entry = version.Entry;
        if (entry.GetInternal("transition-status") == "complete")
        {
            throw new InvalidDataException(
                $"The object was moved to the remote tier {entry.GetInternal("transition-tier")}. Copy it from a running server.");
        }

        _version = version;
        _isCompressed = entry.GetInternal("compression") switch
        {
            "" => false,
            "klauspost/compress/s2" or "golang/snappy/LZ77" => true,
            var other => throw new InvalidDataException($"Cairn cannot read the compression \"{other}\". Copy it from a running server."),
        };
        Key = key;
        Parts = [.. entry.Parts.Select(part => new SourcePart(part.Number, ComputePlainSize(part)))];
        Size = Parts.All(part => part.Size >= 0) ? Parts.Sum(part => part.Size) : throw new FormatException();
        ETag = key?.UnsealETag(entry.StoredETag) ?? entry.StoredETag;
    }

    public ObjectKey? Key { get; }

    public IReadOnlyList<SourcePart> Parts { get; }

    public long Size { get; }

    public string ETag { get; }

    public Stream Open() => new BlockStream(_version.Entry.Parts.SelectMany(ReadPart));

    private long ComputePlainSize(StoredPart part)
    {
        if (!_isCompressed)
        {
            return Key is null ? part.StoredSize : Dare.ComputePlainSize(part.StoredSize);
        }

        bool hasTotal = long.TryParse(_version.Entry.GetInternal("actual-size"), CultureInfo.InvariantCulture, out long total);
        return hasTotal && total >= 0 && _version.Entry.Parts.Count == 1 ? total : part.PlainSize;
    }

    private IEnumerable<ReadOnlyMemory<byte>> ReadPart(StoredPart part)
    {
        IEnumerable<ReadOnlyMemory<byte>> blocks = part.StoredSize == 0 ? [] : _version.ReadPart(part);
        using PooledBuffer<byte> package = BufferPool.Rent(Dare.MaxPackageSize);
        blocks = Key is null ? blocks : Transform(blocks, stored => Dare.Decrypt(stored, Key.DerivePartKey(part.Number), package.Memory));
        blocks = _isCompressed ? Transform(blocks, S2.Decompress) : blocks;
        long remaining = ComputePlainSize(part);
        foreach (ReadOnlyMemory<byte> block in blocks)
        {
            remaining -= block.Length;
            if (remaining < 0)
            {
                break;
            }

            yield return block;
        }

        if (remaining != 0)
        {
            throw new InvalidDataException($"Part {part.Number} does not have the size that MinIO recorded. Restore it from a backup.");
        }
    }

    private static IEnumerable<ReadOnlyMemory<byte>> Transform(
        IEnumerable<ReadOnlyMemory<byte>> blocks, Func<Stream, IEnumerable<ReadOnlyMemory<byte>>> decode)
    {
        using BlockStream input = new(blocks);
        foreach (ReadOnlyMemory<byte> block in decode(input))
        {
            yield return block;
        }
    }
}
