using System.Runtime.InteropServices;
using System.Text.Json;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;
using Cairn.TablesApi.Postgres.Types;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>Encodes the description and the rows of a result.</summary>
/// <param name="columns">The columns of the result.</param>
/// <param name="formats">The formats that the client has asked for.</param>
/// <param name="offsetAt">Returns the session's seconds east of UTC at a time in microseconds since 1970. Null means UTC.</param>
internal sealed class RowLayout(IReadOnlyList<ResultColumn> columns, FormatCodes formats, Func<long, int>? offsetAt = null)
{
    /// <summary>A cell can itself be as deep as the default limit of 64.</summary>
    private static readonly JsonDocumentOptions Reading = new() { MaxDepth = 128 };

    private readonly PostgresType[] _types =
        [.. columns.Select(column => PostgresType.Of(column.JsonType ?? column.Type))];
    private readonly bool[] _isBinary = formats.Expand(columns.Count);
    private readonly TextValues[] _texts = [.. columns.Zip(formats.Expand(columns.Count), (column, isBinary) =>
        new TextValues(column.JsonType ?? column.Type, isBinary ? null : offsetAt))];

    /// <summary>A hash of the types and names. A generated name that contains a parameter is left out, because its cast can vary.</summary>
    public int Shape => columns.Zip(_types).Aggregate(
        0, (hash, pair) => HashCode.Combine(hash, pair.First.Name.Contains('$') ? "" : pair.First.Name, pair.Second.Oid));

    /// <summary>Returns the layout of the same rows in other formats.</summary>
    public RowLayout In(FormatCodes other) => new(columns, other, offsetAt);

    /// <param name="hasModifiers">Whether to report the precision and scale of decimals.</param>
    public FieldWriter Describe(bool hasModifiers)
    {
        FieldWriter body = new FieldWriter().Int16(checked((short)columns.Count));
        foreach ((ResultColumn column, PostgresType type, bool isBinary) in columns.Zip(_types, _isBinary))
        {
            // The two zeros say that the table and the column of origin are unknown.
            body.Text(column.Label ?? (column.Name == "count_star()" ? "count" : column.Name)).Int32(0).Int16(0);
            body.Int32(type.Oid).Int16(type.SizeBytes).Int32(hasModifiers ? PostgresType.ModifierOf(column.Type) : -1);
            body.Int16(isBinary ? 1 : 0);
        }

        return body;
    }

    /// <summary>Converts a row of the engine's result, which is a JSON object, to the body of a DataRow.</summary>
    public FieldWriter Encode(ReadOnlyMemory<byte> line)
    {
        using JsonDocument row = JsonDocument.Parse(line, Reading);
        FieldWriter body = new FieldWriter().Int16(columns.Count), value = new();
        int index = 0;
        try
        {
            foreach (JsonProperty cell in row.RootElement.EnumerateObject())
            {
                body.Value(Format(index, cell.Value, line.Span) switch
                {
                    null => null,
                    var text when _isBinary[index] => BinaryValues.Encode(_types[index], text, value.Clear()),
                    var text => value.Clear().Utf8(text),
                });
                index++;
            }
        }
        catch (TableException failure)
        {
            throw new SqlStateException(SqlStates.Of(failure), $"A value of {columns[index].Name} cannot be sent. {failure.Message}");
        }

        return body;
    }

    private string? Format(int index, JsonElement cell, ReadOnlySpan<byte> line)
    {
        if (_types[index].Name != "json" || columns[index].JsonType is not null)
        {
            return _texts[index].Format(cell);
        }

        // A struct or a nested list that contains NaN arrives as a string, because it is not valid JSON.
        if (cell.ValueKind == JsonValueKind.String && columns[index].Type[^1] is ')' or ']')
        {
            throw TableException.Invalid(SqlCondition.DataException, "JSON has no NaN and no infinity. Cast the value to text.");
        }

        // The engine writes a space after the JSON value null, and none after SQL's NULL.
        ReadOnlySpan<byte> raw = JsonMarshal.GetRawUtf8Value(cell);
        bool isSqlNull = cell.ValueKind == JsonValueKind.Null && line.Overlaps(raw, out int start) && line[start + raw.Length] != ' ';
        return isSqlNull ? null : cell.GetRawText();
    }
}
