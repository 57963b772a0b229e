using Cairn.Primitives.Scheduling;
using Cairn.Sql.Parquet;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Sql.Files;

/// <summary>The local copy of a Parquet file. Of a large one it has only the footer and the columns that were asked for.</summary>
/// <remarks>The rest is holes. A view names only columns that were fetched, so no reader meets one.</remarks>
internal sealed class CachedFile(DataFile file, string path)
{
    /// <summary>A file up to this size is fetched whole.</summary>
    public const long WholeBytes = 4 << 20;

    private const long FirstTailBytes = 256 << 10;

    // Fetching a gap of this size costs less than another request.
    private const long GapBytes = 128 << 10;
    private const long PieceBytes = 16 << 20;

    private readonly AsyncLock _fetching = new();
    private readonly HashSet<string> _columns = [];
    private ParquetFooter? _footer;
    private bool _isWhole;

    public string Path => path;

    public ParquetFooter Footer => _footer!;

    public long LocalBytes { get; private set; }

    /// <summary>Statements that use it. The cache's lock guards this and the next.</summary>
    public int Users { get; set; }

    public long LastUse { get; set; }

    /// <summary>The file has just been written here.</summary>
    public void SetWhole(ParquetFooter footer) => (_footer, _isWhole, LocalBytes) = (footer, true, file.SizeBytes);

    /// <param name="store">Has the file.</param>
    /// <param name="columns">Null: all.</param>
    /// <param name="cancellationToken">What was fetched in part is fetched again.</param>
    public async Task FetchAsync(ITableStore store, IReadOnlyList<Column>? columns, CancellationToken cancellationToken)
    {
        using AsyncLock.Holder turn = await _fetching.AcquireAsync(cancellationToken);
        // A cleaner of temporary files may have removed it.
        if (_footer is null || !File.Exists(path))
        {
            (_footer, LocalBytes) = (null, 0);
            _columns.Clear();
            await FetchFooterAsync(store, columns is null || file.SizeBytes <= WholeBytes, cancellationToken);
        }

        ParquetColumn[] missing = _isWhole ? []
            : [.. (columns?.Select(Footer.Find).OfType<ParquetColumn>() ?? Footer.Columns).Where(own => !_columns.Contains(own.Name))];
        List<(long Start, long End)> joined = [];
        foreach ((long offset, long length) in missing.SelectMany(column => column.Ranges).Where(range => range.Length > 0).Order())
        {
            if (joined is [.., var last] && offset <= last.End + GapBytes && last.End - last.Start < PieceBytes)
            {
                joined[^1] = (last.Start, Math.Max(last.End, offset + length));
            }
            else
            {
                joined.Add((offset, offset + length));
            }
        }

        foreach ((long start, long end) in joined)
        {
            await CopyAsync(store, start, end, cancellationToken);
        }

        _columns.UnionWith(missing.Select(column => column.Name));
    }

    private async Task FetchFooterAsync(ITableStore store, bool isWhole, CancellationToken cancellationToken)
    {
        long size = file.SizeBytes, start = isWhole ? 0 : size - FirstTailBytes;
        await CopyAsync(store, start, size, cancellationToken);
        try
        {
            using SafeFileHandle local = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            if (size - ParquetFooter.ReadLength(local, size) is var footer && footer < start)
            {
                await CopyAsync(store, footer, start, cancellationToken);
            }

            (_footer, _isWhole) = (ParquetFooter.From(ParquetFooter.ReadFields(local, size), size), isWhole);
        }
        catch (InvalidDataException failure)
        {
            throw new TableException(TableError.Damaged, $"The file {file.Key} cannot be read. {failure.Message}", failure);
        }
    }

    private async Task CopyAsync(ITableStore store, long start, long end, CancellationToken cancellationToken)
    {
        await using FileStream local = new(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite, 0);
        local.Position = start;
        if (!await store.CopyToAsync(file.Key, start, end - start, local, cancellationToken))
        {
            throw new FileGoneException(file.Key);
        }

        LocalBytes += local.Position == end
            ? end - start
            : throw new TableException(TableError.Damaged, $"The file {file.Key} is shorter than its manifest says.");
    }
}
