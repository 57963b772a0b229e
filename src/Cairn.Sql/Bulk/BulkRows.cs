using System.Text;
using Cairn.Sql.Engine;
using Cairn.Sql.Scans;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Bulk;

/// <summary>
/// Collects rows of text cells in a temporary file, so that one statement can read any number of them.
/// </summary>
/// <remarks>
/// Purpose: the file is Parquet and not CSV, because a cell then needs no escaping and DuckDB has nothing to parse.
/// Concurrency: one caller at a time. The file is deleted on disposal.
/// Failure: after an exception, the instance can only be disposed of.
/// </remarks>
public sealed class BulkRows(SqlEngine engine, int columnCount) : IDisposable
{
    /// <summary>
    /// The most memory that an instance uses for rows of ordinary size. Its buffers grow by doubling.
    /// </summary>
    public const int MemoryBytes = 2 * GroupBytes;

    private const int GroupBytes = 2 << 20;

    /// <summary>The footer stays in memory. Only rows with more than 30 columns can reach this limit first.</summary>
    private const int MaxFooterBytes = 8 << 20;

    private readonly BulkColumn[] _columns = [.. Enumerable.Range(0, columnCount).Select(_ => new BulkColumn())];
    private readonly BulkFormat _format = new(columnCount);
    private FileStream? _file;
    private int _nextColumn;
    private int _groupRows;
    private long _groupBytes;

    public long Count { get; private set; }

    /// <summary>Adds the next cell of the current row. The text must be valid UTF-8.</summary>
    public void Add(ReadOnlySpan<byte> text)
    {
        _columns[_nextColumn++].Add(text);
        _groupBytes += sizeof(int) + text.Length;
    }

    public void Add(string? text)
    {
        if (text is not null)
        {
            Add(Encoding.UTF8.GetBytes(text));
            return;
        }

        _columns[_nextColumn++].AddNull();
        _groupBytes++;
    }

    public Task EndRowAsync(CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(_nextColumn, columnCount);
        _nextColumn = 0;
        _groupRows++;
        Count++;
        return _groupBytes < GroupBytes ? Task.CompletedTask : WriteGroupAsync(cancellationToken);
    }

    /// <summary>Ends the file. The result has the columns c1, c2 and so on, and is valid until disposal.</summary>
    public async Task<BulkSource> CompleteAsync(CancellationToken cancellationToken)
    {
        await WriteGroupAsync(cancellationToken);
        await WriteAsync(_format.EncodeFooter(Count), cancellationToken);
        return new BulkSource($"FROM {ScanSql.Read([_file!.Name])}");
    }

    /// <summary>
    /// Narrows a completed source to the rows from the index start up to, but not including, the index end.
    /// </summary>
    public static BulkSource Slice(BulkSource all, long start, long end) =>
        new($"{all.Sql} WHERE file_row_number >= {start} AND file_row_number < {end}");

    public void Dispose() => _file?.Dispose();

    private async Task WriteGroupAsync(CancellationToken cancellationToken)
    {
        if (_file is null)
        {
            _file = await engine.OpenTemporaryAsync();
            await WriteAsync(BulkFormat.Magic, cancellationToken);
        }

        if (_groupRows == 0)
        {
            return;
        }

        if (_file.Position + _groupBytes > TableLimits.LoadBytes || _format.FooterBytes > MaxFooterBytes)
        {
            throw TableException.Invalid(
                $"The rows exceed the limit of one statement at {_file.Position >> 20} MiB. Send them in parts.");
        }

        engine.DemandSpace(_groupBytes);
        long[] offsets = new long[columnCount + 1];
        foreach ((int index, BulkColumn column) in _columns.Index())
        {
            offsets[index] = _file.Position;
            await WriteAsync(BulkFormat.EncodePageStart(column, _groupRows), cancellationToken);
            await WriteAsync(column.Values, cancellationToken);
            column.Clear();
        }

        offsets[^1] = _file.Position;
        _format.AddGroup(offsets, _groupRows);
        _groupRows = 0;
        _groupBytes = 0;
    }

    private async Task WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        try
        {
            await _file!.WriteAsync(bytes, cancellationToken);
        }
        catch (IOException failure)
        {
            throw new TableException(
                TableError.Unavailable, "This node's cache directory has no space for the rows. Free some space.",
                failure);
        }
    }
}
