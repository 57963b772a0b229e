using System.Buffers;
using System.Text.Json;
using Cairn.Tables.Catalog;
using Cairn.Tables.Log;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Writing;

/// <summary>Checks rows as a load into a new table does, and keeps only the columns and the first rows.</summary>
public sealed class LoadPreview
{
    public const int ShownRows = 20;

    private const int ShownLength = 200;

    private readonly RowIds _ids;
    private readonly ArrayBufferWriter<byte> _buffer = new();
    private readonly List<Dictionary<string, string>> _shown = [];
    private Spellings _spellings = Spellings.None;

    internal LoadPreview(IReadOnlyList<ColumnDeclaration> declared, RowIds ids)
    {
        _ids = ids;
        Columns = SchemaPlan.Declare([FixedColumns.Id, FixedColumns.Timestamp], FixedColumns.Timestamp.Id, declared);
    }

    public IReadOnlyList<Column> Columns { get; private set; }

    /// <summary>The first rows as text, with one cell for each column. Long values are truncated.</summary>
    public IReadOnlyList<IReadOnlyList<string?>> Rows =>
        [.. _shown.Select(row => Columns.Select(column => row.GetValueOrDefault(column.Name)).ToArray())];

    internal RowBatch BeginPiece()
    {
        _buffer.ResetWrittenCount();
        return new RowBatch(TableOutline.OfNewTable(new(), Columns) with { Spellings = _spellings }, _ids, _buffer);
    }

    internal void Add(RowBatch piece)
    {
        Columns = SchemaPlan.Extend(Columns, Columns[^1].Id, [LogObject.Hold("", piece, 0)], () => new());
        _spellings = piece.SettleNames() ? piece.Names.MergeInto(_spellings, piece.Kinds.ContainsKey)! : _spellings;
        foreach (ReadOnlyMemory<byte> line in GzipLines.Split(piece.Lines).Take(ShownRows - _shown.Count))
        {
            _shown.Add(JsonElement.Parse(line.Span).EnumerateObject().ToDictionary(cell => cell.Name, Show));
        }
    }

    private static string Show(JsonProperty cell)
    {
        if (cell.Name == FixedColumns.Timestamp.Name)
        {
            return TimeText.Format(TimeText.FromMicroseconds(cell.Value.GetInt64())!.Value);
        }

        return Show(cell.Value);
    }

    internal static string Show(JsonElement value)
    {
        string text = value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();
        string start = string.Concat(text.EnumerateRunes().Take(ShownLength));
        return start.Length < text.Length ? $"{start}..." : text;
    }
}
