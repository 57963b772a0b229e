using System.Buffers;
using System.Security.Cryptography;

namespace Cairn.Backup.Format;

/// <summary>Seals blocks and writes them in packs, so that small objects do not become small files.</summary>
/// <remarks>Concurrency: any caller may add; <see cref="FinishAsync"/> comes after all of them.</remarks>
/// <param name="archive">Gets the packs.</param>
/// <param name="run">The run that is to name them. Pruning leaves the packs of later runs alone.</param>
public sealed class PackWriter(BucketArchive archive, long run)
{
    /// <summary>One PUT on any server, and little to rewrite when half of it is pruned.</summary>
    private const int PackBytes = 8 << 20;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _sizes = [];
    private ArrayBufferWriter<byte> _open = new();
    private string _name = NewName(run);

    /// <summary>Whether each pack is written twice. Both files are then read back completely.</summary>
    public bool WritesCopies { get; init; }

    public async Task<BlockAddress> AddAsync(ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        BlockAddress block;
        ReadOnlyMemory<byte> full = default;
        lock (_lock)
        {
            block = new(_name, _open.WrittenCount, content.Length + BackupKey.OverheadBytes);
            archive.Key.Seal(archive.PackFolder + _name, block.Offset, content.Span, _open.GetSpan(block.Length)[..block.Length]);
            _open.Advance(block.Length);
            _sizes[archive.PackFolder + _name] = _open.WrittenCount;
            if (_open.WrittenCount >= PackBytes)
            {
                (full, _open, _name) = (_open.WrittenMemory, new(), NewName(run));
            }
        }

        await WriteAsync(block.Pack, full, cancellationToken);
        return block;
    }

    /// <summary>Writes the last pack, and checks that the target lists all of them with their sizes.</summary>
    public async Task FinishAsync(CancellationToken cancellationToken)
    {
        if (_sizes.Count == 0)
        {
            return;
        }

        await WriteAsync(_name, _open.WrittenMemory, cancellationToken);
        await foreach ((string name, long size) in
            archive.Files.ListAsync(archive.PackFolder + BucketArchive.FormatNumber(run), cancellationToken))
        {
            if (_sizes.GetValueOrDefault(name) == size)
            {
                _sizes.Remove(name);
            }
        }

        if (_sizes.Count > 0)
        {
            throw new BackupException($"The backup storage accepted {_sizes.Keys.First()} but did not store all of it. Check the storage.");
        }
    }

    private static string NewName(long run) =>
        $"{BucketArchive.FormatNumber(run)}-{RandomNumberGenerator.GetHexString(32, lowercase: true)}";

    private async Task WriteAsync(string pack, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        if (content.IsEmpty)
        {
            return;
        }

        string original = archive.PackFolder + pack;
        string[] names = WritesCopies ? [original, original + BucketArchive.CopySuffix] : [original];
        foreach (string name in names)
        {
            if (!await archive.Files.TryCreateAsync(name, content, cancellationToken))
            {
                throw new BackupException($"The backup storage reports that the new file {name} already exists. Check the storage.");
            }

            if (WritesCopies)
            {
                await archive.ReadBackAsync(name, content, cancellationToken);
            }
        }
    }
}
