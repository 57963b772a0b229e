using Cairn.Drives.Os;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Index.Packs;

/// <summary>Reads the intact values of a folder's packs, which may be damaged.</summary>
/// <remarks>
/// Concurrency: any number of readers. Failure: the methods throw DriveIoException if a file cannot be opened.
/// </remarks>
internal sealed class PackScan
{
    private const int HeaderSize = PackEntry.FixedSize + DataId.Size;

    private readonly SortedDictionary<long, string> _paths = [];

    public PackScan(string folder)
    {
        NumberedFiles files = new(folder, PackStore.Prefix);
        foreach (long number in PathStatus.IsFolder(folder) ? files.List() : [])
        {
            _paths[number] = Path.Combine(folder, files.NameOf(number));
        }
    }

    /// <summary>Returns the value of a row of Shards, which is in a pack if the row holds a location.</summary>
    /// <returns>Null if the value is missing or fails its checksum.</returns>
    public byte[]? Resolve(ReadOnlySpan<byte> key, byte[]? row)
    {
        using PackReader reader = OpenReader();
        return reader.Resolve(key, row);
    }

    public PackReader OpenReader() => new(_paths);

    /// <summary>Lists the entries with an intact header, the oldest first. It holds one pack in memory.</summary>
    public IEnumerable<(byte[] Key, PackPlace Place, ReadOnlyMemory<byte> Value)> ListEntries()
    {
        foreach ((long number, string path) in _paths)
        {
            byte[] pack = DamagedFile.Read(path);
            for (int offset = HeaderSize; offset <= pack.Length;)
            {
                if (!PackEntry.TryDecodeHeader(pack.AsSpan(offset - HeaderSize, HeaderSize), out int keyLength, out int length)
                    || keyLength != DataId.Size
                    || length > pack.Length - offset)
                {
                    offset++;
                    continue;
                }

                yield return (pack[(offset - DataId.Size)..offset], new PackPlace(number, offset, length), pack.AsMemory(offset, length));
                offset += length + HeaderSize;
            }
        }
    }
}
