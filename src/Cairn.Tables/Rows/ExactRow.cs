using System.Globalization;
using System.Text;
using System.Text.Json;
using Cairn.Tables.Catalog;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Rows;

/// <summary>The checked values of one row for an exact table. Such a row fits completely, or it is refused.</summary>
/// <remarks>A message names only columns that the row names, because a writer may not be allowed to read.</remarks>
internal sealed class ExactRow
{
    private readonly TableOutline _table;
    private readonly Dictionary<int, string> _values = [];

    /// <exception cref="TableException">Invalid.</exception>
    public ExactRow(TableOutline table, RowInput row, JsonMembers members)
    {
        _table = table;
        foreach (ref readonly JsonMember member in members.Items)
        {
            string key = member.DecodeKey(row.Payload.Span);
            Column column = FindColumn(key);
            if (_values.ContainsKey(column.Id))
            {
                throw ColumnName.Repeated(column.Name);
            }

            bool isText = column.Rules.Type == ColumnRules.Json && row.IsText?.Invoke(key) == true;
            ReadOnlySpan<byte> value = member.ValueIn(row.Payload.Span);
            if (row.IsDeletion || (row.Unquotes && !table.Settings.RejectsMisfits))
            {
                QuotedValue.Unquote(ref value, column.Type);
            }

            Set(column, StoredValues.Convert(value, column, isText));
        }

        if (!string.IsNullOrEmpty(row.Id))
        {
            Column column = FindColumn(table.RequireIdColumn());
            Set(column, table.Shape.FitsId(row.Id) ? StoredValues.ConvertText(row.Id, column) : null);
        }

        if (row.Timestamp is { } time)
        {
            Column column = FindColumn(FixedColumns.Timestamp.Name);
            Set(column, ConvertTime(time.UtcDateTime, column));
        }
    }

    /// <summary>The ID of the row, or an empty string if it has none.</summary>
    public string Id => _table.HasIds && Find(_table.Shape.IdColumn!) is { } id ? JsonElement.Parse(id).ToString() : "";

    /// <summary>Returns a value in the form of <see cref="StoredValues"/>, or null if the row omits it.</summary>
    public string? Find(Column column) => _values.GetValueOrDefault(column.Id);

    /// <summary>Refuses a row that omits a column for which the table cannot supply a value.</summary>
    public void DemandComplete()
    {
        if (_table.Shape.Columns.Any(column =>
            column is { IsRequired: true, Rules: { Default: null, LastSerial: null } } && Find(column) is null))
        {
            throw TableException.Invalid(
                SqlCondition.NotNullViolation,
                "The row needs a value for each NOT NULL column without a default. DESCRIBE lists the columns.");
        }

        if (_table.Shape.Columns.Any(column => Find(column) is null
            && column.Rules is { KeyPosition: not null, Default.Function: not (null or ColumnDefault.Uuid) }))
        {
            throw TableException.Invalid("The row needs a value for the date or time in the primary key. With the "
                + "default, rows that arrive together would replace each other.");
        }
    }

    /// <summary>Supplies the omitted values, and returns the row as a line of the log.</summary>
    public string Complete(RowIds ids, SerialNumbers? serials, DateTimeOffset now)
    {
        StringBuilder line = new();
        foreach (Column column in _table.Shape.Columns)
        {
            RefuseJsonKey(column);
            string value = column.Rules.LastSerial is null
                ? Find(column) ?? ComputeDefault(column, ids, now.UtcDateTime)
                : serials!.Take(column, Find(column));
            _values[column.Id] = value;

            // Readers put their own members before the first one, so a line is never an empty object.
            if (line.Length == 0 || value != StoredValues.Null)
            {
                line.Append(CultureInfo.InvariantCulture, $"{(line.Length == 0 ? '{' : ',')}\"{column.Id}\":{value}");
            }
        }

        return line.Append("}\n").ToString();
    }

    /// <summary>Returns the primary key as the members of a line of the log.</summary>
    public string WriteKey() => string.Join(',', KeyColumns.Of(_table.Shape.Columns).Select(column =>
    {
        RefuseJsonKey(column);
        string value = Find(column) ?? throw TableException.Invalid("A deletion needs a value for each column of the primary key.");
        return string.Create(CultureInfo.InvariantCulture, $"\"{column.Id}\":{value}");
    }));

    /// <summary>A flush compares the texts of keys, and would keep two spellings of one value.</summary>
    private static void RefuseJsonKey(Column column)
    {
        if (column.Rules is { KeyPosition: not null, Type: ColumnRules.Json })
        {
            throw TableException.NotSupported("The row API and imports do not support JSON in a primary key. Use INSERT or COPY.");
        }
    }

    private static string ComputeDefault(Column column, RowIds ids, DateTime now) => column.Rules.Default switch
    {
        { Function: ColumnDefault.Uuid } => $"\"{ids.NewRandom()}\"",
        { Function: { } time } =>
            ConvertTime(time == ColumnDefault.Today || column.Type == "date" ? now.Date : now, column)!,

        // A restore can narrow the type of a column, but it keeps the default.
        { Value: { } value } when column.Type is "int" or "float" or ['d', 'e', 'c', ..] =>
            StoredValues.Convert(Encoding.UTF8.GetBytes(value), column) ?? throw TableException.Invalid(
                "The default of an omitted column does not fit its type. Change it with ALTER TABLE."),
        var other => other?.Value ?? StoredValues.Null,
    };

    private static string? ConvertTime(DateTime time, Column column)
    {
        string format = column.Type == "date" && time == time.Date ? "yyyy-MM-dd" : "O";
        return StoredValues.ConvertText(time.ToString(format, CultureInfo.InvariantCulture), column);
    }

    private Column FindColumn(string key) =>
        _table.Shape.Find(_table.Shape.Lookup.Resolve(key)) ?? throw TableException.Invalid(
            SqlCondition.UndefinedColumn,
            $"The table has no column {ColumnName.Clean(key)}. Omit the value, or add the column with ALTER TABLE.");

    private void Set(Column column, string? value)
    {
        if (value is null)
        {
            throw TableException.Invalid($"The value of {column.Name} is not a valid {StoredValues.Describe(column)}. "
                + "Send a value of that type.");
        }

        if (value == StoredValues.Null && column.IsRequired)
        {
            throw TableException.Invalid(SqlCondition.NotNullViolation, $"The column {column.Name} cannot be null.");
        }

        if (!_values.TryAdd(column.Id, value) && _values[column.Id] != value)
        {
            throw TableException.Invalid(
                $"The record and its payload have different values for {column.Name}. Send only one of them.");
        }
    }
}
