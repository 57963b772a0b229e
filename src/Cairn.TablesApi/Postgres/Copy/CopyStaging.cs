using System.Globalization;
using System.Text;
using Cairn.Sql.Bulk;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Queries;
using Cairn.Tables.Schemas;

namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>
/// Matches the rows of one COPY FROM STDIN to the columns of its table, and collects them for one INSERT.
/// </summary>
/// <remarks>Each staged row has one more cell, the number of its line.</remarks>
internal sealed class CopyStaging(InsertTarget target, CopyOptions options, Func<int, BulkRows> newRows) : IDisposable
{
    private readonly byte[] _line = new byte[20];
    private bool _needsHeader = options.HasHeader;
    private CellReader[] _cells = [];
    private bool[] _isNeverNull = [];
    private bool[] _isNullInQuotes = [];
    private int _field = -1;

    /// <summary>The zone of the times that have no offset.</summary>
    public required string TimeZone { get; init; }

    /// <summary>Null until the first row has arrived.</summary>
    public BulkRows? Rows { get; private set; }

    /// <summary>
    /// As in an INSERT, the number of fields in the first row decides whether rows have the added columns.
    /// </summary>
    public IReadOnlyList<Column> Columns { get; private set; } = [];

    /// <summary>The column whose field is being converted, if any.</summary>
    public string? CurrentColumn => _field < 0 ? null : Columns[_field].Name;

    public Task AddAsync(CopyDecoder decoder, Span<byte> input, CancellationToken cancellationToken)
    {
        CopyRow row = decoder.Row;
        if (_needsHeader)
        {
            _needsHeader = false;
            CheckHeader(row, input);
            return Task.CompletedTask;
        }

        BulkRows rows = Rows ?? Begin(row.Count);
        if (row.Count != _cells.Length)
        {
            throw WrongCount(row.Count, _cells.Length);
        }

        for (_field = 0; _field < _cells.Length; _field++)
        {
            FieldKind kind = row.KindOf(_field);
            if ((kind == FieldKind.Null && !_isNeverNull[_field])
                || (kind == FieldKind.QuotedNull && _isNullInQuotes[_field]))
            {
                rows.Add((string?)null);
            }
            else if (options.Format == CopyFormat.Binary)
            {
                _cells[_field].AddBinary(row.Get(_field, input), rows);
            }
            else
            {
                _cells[_field].AddText(row.Get(_field, input), rows);
            }
        }

        _field = -1;
        decoder.Line.TryFormat(_line, out int length, default, CultureInfo.InvariantCulture);
        rows.Add(_line.AsSpan(0, length));
        return rows.EndRowAsync(cancellationToken);
    }

    /// <summary>Returns the staged rows with one typed value for each column.</summary>
    public BulkSource SelectValues(BulkSource staged)
    {
        bool isUtc = TimeZones.FindOffset(TimeZone) == TimeSpan.Zero;
        IEnumerable<string> values =
            _cells.Select((cell, index) => $"{cell.Convert($"c{index + 1}", isUtc)} AS v{index + 1}");
        return new BulkSource($"SELECT {SqlText.List(values)} FROM ({staged.Sql})");
    }

    public BulkSource SelectLines(BulkSource staged) =>
        new($"SELECT c{_cells.Length + 1}::BIGINT AS line FROM ({staged.Sql})");

    public void Dispose() => Rows?.Dispose();

    private static TableException WrongCount(int count, int expected) => CopyErrors.BadFormat(
        $"The row has {count} field(s), but needs {expected}. Check the format, the delimiter and the columns.");

    private void CheckHeader(CopyRow row, Span<byte> input)
    {
        if (!options.MatchesHeader)
        {
            return;
        }

        Begin(row.Count);
        foreach ((int index, Column column) in Columns.Index())
        {
            if (row.KindOf(index) == FieldKind.Null || Encoding.UTF8.GetString(row.Get(index, input)) != column.Name)
            {
                throw CopyErrors.BadFormat(
                    $"Field {index + 1} of the header is not \"{column.Name}\". List the columns in its order.");
            }
        }
    }

    private BulkRows Begin(int fieldCount)
    {
        try
        {
            Columns = target.Match(fieldCount);
        }
        catch (TableException)
        {
            throw WrongCount(fieldCount, target.Columns.Count);
        }

        if (target.Columns.Except(Columns).Any(
            column => column.Id != FixedColumns.Id.Id && column != FixedColumns.Timestamp))
        {
            // Unlike an INSERT, a COPY must not leave out declared columns.
            throw WrongCount(fieldCount, target.Columns.Count);
        }

        string[] names = [.. Columns.Select(column => column.Name)];
        _isNeverNull = options.Select(CopyOptions.ForceNotNull, names);
        _isNullInQuotes = options.Select(CopyOptions.ForceNull, names);
        _cells = [.. Columns.Select(column => new CellReader(column))];
        Rows = newRows(_cells.Length + 1);
        return Rows;
    }
}
