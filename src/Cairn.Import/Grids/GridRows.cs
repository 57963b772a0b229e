using System.Buffers;
using System.Text.Json;
using Cairn.Tables;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;

namespace Cairn.Import.Grids;

/// <summary>Turns a grid into rows. It is read twice, so that the last cell of a column has as much say about it as the first.</summary>
internal static class GridRows
{
    public static ImportedRows Read(Grid grid, ImportOptions options, List<string> notes, CancellationToken cancellationToken)
    {
        GridLayout layout = new(grid, options, notes);
        ColumnSurvey[] columns = Name(layout, options, notes);
        foreach (GridRow row in layout.ReadRows())
        {
            cancellationToken.ThrowIfCancellationRequested();
            Array.ForEach(columns, column => column.Add(row));
        }

        static bool? Agreed(IEnumerable<Reading> readings) =>
            readings.Select(reading => reading.Shown).OfType<bool>().Distinct().ToArray() is [var way] ? way : null;
        bool? hasDecimalComma = Agreed(columns.Where(column => column.IsNumber).Select(column => column.Numbers));
        bool? isDayFirst = Agreed(columns.Where(column => column.IsTime).Select(column => column.Times));
        (ColumnSurvey, Func<GridRow, string?>)[] readers = [.. columns.Select(column => (column, column.Decide(
            options, hasDecimalComma ?? (grid.PrefersPoint && column.Numbers.Doubt?.Text.Contains(',') == false ? false : null),
                isDayFirst, notes)))];
        return new ImportedRows(
            [.. columns.Where(
                column => column.Type is not null && column.Name != options.IdColumn && column.Name != options.TimestampColumn)
                .Select(column => new ColumnDeclaration(column.Name, column.Type!))],
            Convert(layout, readers, options).ToAsyncEnumerable());
    }

    private static ColumnSurvey[] Name(GridLayout layout, ImportOptions options, List<string> notes)
    {
        if (layout.Columns.Count > TableLimits.Columns)
        {
            throw TableException.Invalid($"The file has {layout.Columns.Count} columns, but the limit is {TableLimits.Columns}.");
        }

        string[] names = options.NameColumns([.. layout.Columns.Select(column => column.Title)]);
        ColumnSurvey[] columns = [.. layout.Columns.Zip(names, (column, name) =>
        {
            bool isKept = ColumnName.Clean(name) == ColumnName.Clean(column.Title);
            notes.AddRange(isKept ? [] : [$"The column {Problem.Show(column.Title)} was renamed to {name}: "
                + "the original name is already in use."]);
            string? type = name == options.IdColumn ? "string" : name == options.TimestampColumn ? "timestamptz" : null;
            return new ColumnSurvey(column.Index, name, type ?? options.FindType(name));
        })];
        options.RequireColumns([.. columns.Select(column => column.Name)]);
        return columns;
    }

    private static IEnumerable<(long Line, RowInput Row)> Convert(
        GridLayout layout, (ColumnSurvey Column, Func<GridRow, string?> Read)[] readers, ImportOptions options)
    {
        bool[] isJson = [.. readers.Select(reader => reader.Column.IsNumber || reader.Column.Type == "boolean")];
        ArrayBufferWriter<byte> payload = new();
        using Utf8JsonWriter json = new(payload, JsonText.Writing);
        foreach (GridRow row in layout.ReadRows())
        {
            RowInput input = new() { IsText = static _ => true, HasColumnNames = true };
            payload.ResetWrittenCount();
            json.Reset();
            json.WriteStartObject();
            foreach ((int index, (ColumnSurvey column, Func<GridRow, string?> read)) in readers.Index())
            {
                string? value = read(row);
                if (column.Name == options.IdColumn)
                {
                    input = input with { Id = value };
                }
                else if (column.Name == options.TimestampColumn)
                {
                    input = input with { Timestamp = TimeText.TryParse(value ?? "", out DateTimeOffset time) ? time : null };
                }
                else if (value is not null && isJson[index])
                {
                    json.WritePropertyName(column.Name);
                    json.WriteRawValue(value, skipInputValidation: true);
                }
                else if (value is not null || options.IsExact)
                {
                    // As in COPY, an empty cell is null, and only a missing column gets its default.
                    json.WriteString(column.Name, value);
                }
            }

            json.WriteEndObject();
            json.Flush();
            yield return (row.Line, input with { Payload = payload.WrittenMemory });
        }
    }
}
