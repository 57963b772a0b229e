using System.Globalization;
using System.Text;
using Cairn.Tables.Engine;

namespace Cairn.Tables.ObjectQueries;

/// <summary>Reads columns from key segments such as year=2024/, and finds the keys that a statement's filters exclude.</summary>
/// <remarks>
/// Invariant: a column's type is known only at the end of the listing, so a key is excluded only if it fails a filter for every type
/// that the column may still get.
/// </remarks>
internal sealed class HivePartitions(ObjectReference reference)
{
    private const string Whole = "BIGINT", Date = "DATE", Text = "VARCHAR";

    private readonly OrderedDictionary<string, string?> _types = new(StringComparer.OrdinalIgnoreCase);
    private string? _firstKey;

    /// <summary>Takes the values of a key into account for the types of the columns.</summary>
    public void Add(string key)
    {
        List<(string Name, string? Value)> values = Read(key);
        if (_firstKey is null)
        {
            _firstKey = key;
            values.ForEach(pair => _types[pair.Name] = null);
        }

        if (!values.Select(pair => pair.Name).SequenceEqual(_types.Keys, StringComparer.OrdinalIgnoreCase))
        {
            string problem = key == _firstKey ? "repeats a partition column" : $"has other partition columns than {_firstKey}";
            throw TableException.Invalid($"The key {key} {problem}. Narrow the glob, or set the option hive_partitioning = false.");
        }

        foreach ((string name, string? value) in values)
        {
            if (value is not null && _types[name] != TypeOf(value))
            {
                _types[name] = _types[name] is null ? TypeOf(value) : Text;
            }
        }
    }

    /// <summary>Whether no object with this key, or below this prefix, can affect the result.</summary>
    public bool Excludes(string key) => Read(key).Any(pair => reference.Filters.Any(alternatives => alternatives.All(condition =>
        Ascii.EqualsIgnoreCase(condition.Column, pair.Name) && (pair.Value is null || !CanMatch(pair.Value, condition)))));

    /// <param name="keys">Keys that have been added.</param>
    public List<KeyColumn> GetColumns(IEnumerable<string> keys)
    {
        List<(string Name, string? Value)>[] rows = [.. keys.Select(Read)];
        return [.. _types.Select((type, index) => new KeyColumn(type.Key, type.Value ?? Text, [.. rows.Select(row => row[index].Value)]))];
    }

    private static long? ReadWhole(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long whole) ? whole : null;

    private static string TypeOf(string value)
    {
        if (ReadWhole(value)?.ToString(CultureInfo.InvariantCulture) == value)
        {
            return Whole;
        }

        return DateOnly.TryParseExact(value, "yyyy-MM-dd", CultureInfo.InvariantCulture, DateTimeStyles.None, out _) ? Date : Text;
    }

    private static bool CanMatch(string value, ColumnCondition condition)
    {
        bool asText = Holds(Encoding.UTF8.GetBytes(value).AsSpan().SequenceCompareTo(Encoding.UTF8.GetBytes(condition.Value)));
        bool asNumber = ReadWhole(value) is not { } left || ReadWhole(condition.Value) is not { } right || Holds(left.CompareTo(right));
        return (condition.Kind, TypeOf(value)) switch
        {
            ("number", _) => asNumber,
            ("text", Whole) => asText || asNumber,
            ("text", Text) => asText,
            ("text" or "time", Date) => asText || TypeOf(condition.Value) != Date,
            _ => true,
        };

        bool Holds(int order) => order switch
        {
            < 0 => condition.Operator is "<" or "<=",
            0 => condition.Operator is "=" or "<=" or ">=",
            > 0 => condition.Operator is ">" or ">=",
        };
    }

    private List<(string Name, string? Value)> Read(string key)
    {
        List<(string, string?)> values = [];
        foreach (string segment in reference.Options.HasPartitions ? key.Split('/')[..^1] : [])
        {
            if (segment.Split('=') is [{ Length: > 0 } name, var value])
            {
                bool isNull = value is "__HIVE_DEFAULT_PARTITION__" or "NULL";
                values.Add((Uri.UnescapeDataString(name), isNull ? null : Uri.UnescapeDataString(value)));
            }
        }

        return values;
    }
}
