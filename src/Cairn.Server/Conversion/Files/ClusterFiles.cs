using System.Buffers;
using Cairn.Cluster.Topology;
using Cairn.Cluster.Transport;
using Cairn.MinioDrives.Storage;
using Cairn.Primitives.Codecs;

namespace Cairn.Server.Conversion.Files;

/// <summary>Sends a request to a node, and returns the response. It waits while the node is unreachable.</summary>
/// <exception cref="IOException">The node has responded that it cannot carry out the request.</exception>
internal delegate Task<ReadOnlyMemory<byte>> NodeCall(string node, ConversionCall call, ReadOnlyMemory<byte> request);

/// <summary>Reads MinIO's files on all nodes. A path starts with the endpoint of its drive, such as http://node1:9000/data1.</summary>
/// <remarks>
/// Purpose: a listing reads several small files for each key on each drive. This class fetches them in batches, from all drives at once.
/// Invariant: MinIO's files do not change during a conversion, which each node checks at the end. The cache is therefore never stale.
/// Concurrency: any caller. The reader of MinIO's formats is synchronous, so each call blocks its thread until the response arrives.
/// </remarks>
internal sealed class ClusterFiles(IReadOnlyList<Endpoint> drives, NodeCall send) : DriveFiles
{
    /// <summary>A reader has one such buffer for each shard. It stays below the size from which arrays are expensive to collect.</summary>
    private const int ReadAheadBytes = 80 << 10;

    /// <summary>A part is read in order, so one request fetches this drive's shards of several blocks.</summary>
    private const int ShardsPerRead = 4;

    private readonly Dictionary<string, Endpoint> _drives = drives.ToDictionary(drive => drive.ToString());
    private readonly SnapshotCache _cache = new();

    /// <summary>The cache holds at least four batches of every drive, which lets a listing descend that many levels.</summary>
    private readonly int _batchBytes = Math.Min(SnapshotCache.CapacityBytes / 4 / drives.Count, FileRequests.MaxReadBytes);

    public override PathKind Stat(string path)
    {
        (Endpoint drive, string relative) = Locate(path);
        return FindCachedKind(drive, relative) ?? (PathKind)Call(drive, ConversionCall.Stat, relative).Byte();
    }

    public override IEnumerable<FolderEntry> List(string folder)
    {
        (Endpoint drive, string relative) = Locate(folder);
        return _cache.Find(drive, relative)?.Entries ?? ListPages(drive, relative);
    }

    public override DriveFile Open(string path)
    {
        (Endpoint drive, string relative) = Locate(path);
        (string folder, string name) = Split(relative);
        FileChunk? cached = name == FolderSnapshot.MetadataName ? _cache.Find(drive, folder)?.Metadata : null;
        return new RemoteFile(cached ?? ReadChunk(0, ReadAheadBytes), ReadChunk);

        FileChunk ReadChunk(long offset, int sizeBytes)
        {
            ByteReader response = Call(drive, ConversionCall.Read, relative, offset, sizeBytes);
            return FileChunk.Read(ref response);
        }
    }

    public override void Prefetch(IEnumerable<string> folders) => Task.WhenAll(folders
        .Select(Locate)
        .Distinct()
        .Where(folder => _cache.Find(folder.Drive, folder.Relative) is null)
        .GroupBy(folder => folder.Drive, folder => folder.Relative, FetchAsync)).GetAwaiter().GetResult();

    private static (string Folder, string Name) Split(string relative) =>
        (relative[..Math.Max(relative.LastIndexOf('/'), 0)], relative[(relative.LastIndexOf('/') + 1)..]);

    private (Endpoint Drive, string Relative) Locate(string path)
    {
        for (int end = 1; end <= path.Length; end++)
        {
            if ((end == path.Length || path[end] == '/') && _drives.TryGetValue(path[..end], out Endpoint? drive))
            {
                return (drive, Path.GetFullPath($"/{path[end..]}").Trim('/'));
            }
        }

        throw new ArgumentException($"{path} is not on any drive.", nameof(path));
    }

    private PathKind? FindCachedKind(Endpoint drive, string relative)
    {
        // A name that is not valid UTF-8 is listed with replacement characters, and does not exist under that name.
        if (relative.Contains('\uFFFD', StringComparison.Ordinal))
        {
            return null;
        }

        if (_cache.Find(drive, relative) is { } own)
        {
            return own.Entries is null ? PathKind.Absent : PathKind.Folder;
        }

        // The batch of this key was cut short, or has left the cache.
        (string folder, string name) = Split(relative);
        if (name == FolderSnapshot.MetadataName && _cache.Find(drive, folder) is null)
        {
            FetchAsync(drive, [folder]).GetAwaiter().GetResult();
        }

        if (_cache.Find(drive, folder) is not { } parent)
        {
            return null;
        }

        return Array.Find(parent.Entries ?? [], entry => entry.Name == name) switch
        {
            { Name: null } => PathKind.Absent,
            { IsLink: true } => null,
            { IsFolder: true } => PathKind.Folder,
            _ => PathKind.File,
        };
    }

    private IEnumerable<FolderEntry> ListPages(Endpoint drive, string folder)
    {
        FolderEntry[] page;
        int listed = 0;
        do
        {
            ByteReader response = Call(drive, ConversionCall.List, folder, listed);
            page = FolderSnapshot.ReadEntries(ref response);
            listed += page.Length;
            foreach (FolderEntry entry in page)
            {
                yield return entry;
            }
        }
        while (page.Length == FileRequests.EntriesPerPage);
    }

    private async Task FetchAsync(Endpoint drive, IEnumerable<string> folders)
    {
        ArrayBufferWriter<byte> request = new();
        ByteWriter writer = new(request);
        writer.Text(drive.Path);
        writer.Number(_batchBytes);
        foreach (string folder in folders)
        {
            writer.Text(folder);
        }

        ByteReader response = MessageFormat.Reader(await SendAsync(drive, ConversionCall.ReadFolders, request.WrittenMemory));
        while (!response.IsAtEnd)
        {
            _cache.Add(drive, FolderSnapshot.Read(ref response));
        }
    }

    private ByteReader Call(Endpoint drive, ConversionCall call, string path, params ReadOnlySpan<long> numbers)
    {
        ArrayBufferWriter<byte> request = new();
        ByteWriter writer = new(request);
        writer.Text(drive.Path);
        writer.Text(path);
        foreach (long number in numbers)
        {
            writer.Number(number);
        }

        return MessageFormat.Reader(SendAsync(drive, call, request.WrittenMemory).GetAwaiter().GetResult());
    }

    private Task<ReadOnlyMemory<byte>> SendAsync(Endpoint drive, ConversionCall call, ReadOnlyMemory<byte> request) =>
        send(Endpoint.FormatAddress(drive.Host, drive.Port), call, request);

    private sealed class RemoteFile(FileChunk first, Func<long, int, FileChunk> readChunk) : DriveFile
    {
        private ReadOnlyMemory<byte> _content = first.Content;
        private long _start;
        private int _nextBytes = ReadAheadBytes;

        public override long SizeBytes { get; } = first.FileSizeBytes;

        public override DateTime Modified { get; } = first.Modified;

        protected override int Read(Span<byte> buffer, long offset)
        {
            _nextBytes = (int)Math.Clamp((long)ShardsPerRead * buffer.Length, _nextBytes, FileRequests.MaxReadBytes);
            if (offset < _start || offset >= _start + _content.Length)
            {
                _content = readChunk(offset, _nextBytes).Content;
                _start = offset;
            }

            ReadOnlySpan<byte> available = _content.Span[(int)(offset - _start)..];
            int size = Math.Min(available.Length, buffer.Length);
            available[..size].CopyTo(buffer);
            return size;
        }
    }
}
