using System.Text;
using Cairn.Sql.Scans;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Engine;

/// <summary>Writes the SQL that reads a piece of a user's Parquet file in the shape of a table.</summary>
/// <remarks>
/// Failure: the SQL fails on any row that a row-by-row load might reject or store differently. The checks may be too strict, because
/// the caller then repeats the load row by row.
/// </remarks>
internal sealed class UploadSql
{
    // The row limit applies to JSON text. These bound the growth of an escaped byte, and the length of any other value.
    private const int EscapedBytes = 6;
    private const int ScalarBytes = 64;

    private const string Position = ScanSql.Position;

    private readonly UploadPiece _piece;
    private readonly IReadOnlyList<Column> _columns;
    private readonly List<string> _doubts = [];

    // A subquery with the converted values. The id is still text, and is null where it has to be generated.
    private readonly string _converted;

    /// <exception cref="TableException">Invalid: a column needs a row-by-row load.</exception>
    public UploadSql(UploadPiece piece, IReadOnlyList<Column> columns)
    {
        (_piece, _columns) = (piece, columns);
        Dictionary<string, int> places = piece.File.Columns.Index().ToDictionary(source => source.Item.Name, source => source.Index);
        if (places.Keys.Except(columns.Select(column => column.Name)).FirstOrDefault() is { } dropped)
        {
            throw TableException.Invalid($"The table has no column {dropped}.");
        }

        HasIds = places.ContainsKey(FixedColumns.Id.Name);
        string cells = SqlText.List(columns.Select(column =>
            $"{Convert(column, places.GetValueOrDefault(column.Name, -1))} AS {SqlText.Name(column.Name)}"));
        _converted = $"(SELECT {cells}, source.*, source.file_row_number AS {Position} "
            + $"FROM {ScanSql.Read([piece.File.Path])} AS source({SqlText.List(Enumerable.Range(0, places.Count).Select(SourceName))}) "
            + $"WHERE source.file_row_number BETWEEN {piece.Rows.First} AND {piece.Rows.Last})";
    }

    public bool HasIds { get; }

    /// <summary>Selects four numbers: the oldest and newest times, the count of rows out of order, and that of replaced rows.</summary>
    public string Survey => "SELECT unnest([min(micros), max(micros), count(*) FILTER (micros < previous), "
        + $"{(_piece.Settings.HasUniqueIds ? "count(id) - count(DISTINCT id)" : "0")}])::VARCHAR "
        + $"FROM (SELECT id, epoch_us(\"timestamp\") AS micros, lag(epoch_us(\"timestamp\")) OVER () AS previous FROM {_converted})";

    private string IdType => _columns.First(column => column.Id == FixedColumns.Id.Id).Type;

    /// <summary>Returns a subquery with the checked rows. They keep the order of the file unless duplicates are removed.</summary>
    /// <param name="removesDuplicates">Keeps only the last row of each id.</param>
    public string Select(bool removesDuplicates)
    {
        const string Fail = "error('The file needs a row-by-row load.')";
        int frameBytes = _columns.Sum(column => ScalarBytes + Encoding.UTF8.GetByteCount(column.Name));
        string[] doubts = [.. _doubts, $"{RowChecks.SumSizes(_columns)} > {(TableLimits.RowBytes - frameBytes) / EscapedBytes}"];
        string id = $"coalesce(id, ({IdSql.FindGenerator(_piece.Settings, IdType) ?? Fail})::VARCHAR)::{SqlText.Type(IdType)}";

        // The checks are part of a column. DuckDB would push a filter into the subquery, and convert every value twice.
        string time = $"CASE WHEN {string.Join(" OR ", doubts)} THEN {Fail} ELSE \"timestamp\" END";

        // The columns are listed, because DuckDB copies the expressions of a REPLACE clause once for each column.
        string others = string.Concat(_columns
            .Where(column => column.Id != FixedColumns.Id.Id && column.Id != FixedColumns.Timestamp.Id)
            .Select(column => $", {SqlText.Name(column.Name)}"));
        string rows = $"(SELECT {id} AS id, {time} AS \"timestamp\", {Position}{others} FROM {_converted})";
        string last = removesDuplicates ? $" QUALIFY row_number() OVER (PARTITION BY id ORDER BY {Position} DESC) = 1" : "";
        return $"(SELECT {SqlText.List(_columns.Select(column => SqlText.Name(column.Name)))} FROM {rows}{last})";
    }

    private static string SourceName(int place) => $"\"cairn.{place}\"";

    /// <summary>Returns the value of a column, and records its doubts. The place is negative if the file lacks the column.</summary>
    private string Convert(Column column, int place)
    {
        bool isId = column.Id == FixedColumns.Id.Id;
        string type = isId ? "string" : column.Type;
        UploadValue value = place < 0
            ? new($"NULL::{SqlText.Type(type)}")
            : UploadValue.Convert(SourceName(place), _piece.File.Columns[place].Type, type);
        _doubts.Add(value.Doubt);
        if (isId)
        {
            AddIdDoubts();
            return $"nullif({value.Sql}, '')";
        }

        if (column.Id == FixedColumns.Timestamp.Id)
        {
            return $"coalesce({value.Sql}, make_timestamptz({TimeText.ToMicroseconds(_piece.Now)}))";
        }

        if (column.IsRequired)
        {
            _doubts.Add($"{SqlText.Name(column.Name)} IS NULL");
        }

        return value.Sql;
    }

    private void AddIdDoubts()
    {
        // A row-by-row load counts UTF-16 code units, and an id has at least as many bytes.
        _doubts.Add($"strlen(id) > {(_piece.Settings.IdMaxLength > 0 ? _piece.Settings.IdMaxLength : TableLimits.IdLength)}");
        _doubts.Add(@"NOT regexp_full_match(id, '[^\p{Cc}\x{FFFD}]*')");
        if (IdType != "string")
        {
            _doubts.Add($"id::{SqlText.Type(IdType)}::VARCHAR <> id");
        }

        if (_piece.Settings.IdAllowedCharacters is { Length: > 0 } allowed)
        {
            _doubts.Add($"translate(id, {SqlText.Text(allowed)}, '') <> ''");
        }

        if (_piece.Settings.IdPattern.Length > 0)
        {
            // DuckDB's regular expressions are a different dialect.
            _doubts.Add("id IS NOT NULL");
        }
    }
}
