using Cairn.Drives.Os;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Index.Packs;

/// <summary>Resolves many rows of Shards. It keeps the last pack open, because neighboring rows mostly share one.</summary>
/// <remarks>Concurrency: one caller. Failure: the methods throw DriveIoException if a file cannot be opened.</remarks>
/// <param name="paths">The files of the packs, by their numbers.</param>
internal sealed class PackReader(IReadOnlyDictionary<long, string> paths) : IDisposable
{
    private SafeFileHandle? _file;
    private long _number;

    /// <inheritdoc cref="PackScan.Resolve"/>
    public byte[]? Resolve(ReadOnlySpan<byte> key, byte[]? row)
    {
        if (PackPlace.TryDecode(row, out PackPlace place))
        {
            row = paths.TryGetValue(place.Pack, out string? path) ? OsFault.Guard(() => Read(path, place)) : null;
        }

        return RowSeal.IsIntact(IndexFamily.Shards, key, row) ? row : null;
    }

    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }

    private byte[]? Read(string path, PackPlace place)
    {
        if (_file is null || _number != place.Pack)
        {
            Dispose();
            _file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            _number = place.Pack;
        }

        // The location may come from a damaged table, and has no checksum of its own.
        if (place.Offset < 0 || place.Length < 0 || place.Offset > RandomAccess.GetLength(_file) - place.Length)
        {
            return null;
        }

        byte[] value = new byte[place.Length];
        return DamagedFile.Fill(_file, place.Offset, value) == value.Length ? value : null;
    }
}
