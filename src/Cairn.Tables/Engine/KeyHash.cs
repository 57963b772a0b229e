using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Engine;

/// <summary>The first 12 bytes of the SHA-256 of a row's key. See docs/formats/tables.md for the text that is hashed.</summary>
public readonly record struct KeyHash(ulong High, uint Low) : IComparable<KeyHash>
{
    public static bool operator <(KeyHash left, KeyHash right) => left.CompareTo(right) < 0;

    public static bool operator <=(KeyHash left, KeyHash right) => left.CompareTo(right) <= 0;

    public static bool operator >(KeyHash left, KeyHash right) => left.CompareTo(right) > 0;

    public static bool operator >=(KeyHash left, KeyHash right) => left.CompareTo(right) >= 0;

    /// <summary>Hashes the texts of a key's values.</summary>
    public static KeyHash Of(params IEnumerable<string> values)
    {
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(
            values.Select(value => string.Create(CultureInfo.InvariantCulture, $"{Encoding.UTF8.GetByteCount(value)}:{value}")))));
        return new(BinaryPrimitives.ReadUInt64BigEndian(hash), BinaryPrimitives.ReadUInt32BigEndian(hash.AsSpan(sizeof(ulong))));
    }

    /// <summary>Returns the SQL for the whole SHA-256 of a row's key, in hexadecimal digits. No key has the hash of NULL.</summary>
    public static string Select(IReadOnlyList<Column> columns)
    {
        IEnumerable<string> texts = KeyColumns.Of(columns).Select(column => $"{SqlText.Name(column.Name)}::VARCHAR");
        return $"sha256(coalesce({string.Join(" || ", texts.Select(text => $"strlen({text}) || ':' || {text}"))}, ''))";
    }

    /// <summary>Returns a text that changes with the hashes of a table's keys, or null if equal keys can have different texts.</summary>
    public static string? FindScheme(IReadOnlyList<Column> columns)
    {
        string?[] parts = Array.ConvertAll(KeyColumns.Of(columns), column => column.Type switch
        {
            _ when column.Rules.Type == ColumnRules.Json => null,
            "int" or "long" => $"{column.Id} long",
            "string" or "uuid" or "boolean" or "date" or "timestamp" or "timestamptz" => $"{column.Id} {column.Type}",

            // The engine writes no zero before the point if all digits of the type are behind it.
            _ => ColumnTypes.FindDecimal(column.Type) is var (precision, scale)
                ? $"{column.Id} {(precision == scale ? "fraction" : "decimal")} {scale}"
                : null,
        });
        return parts.Length == 0 || parts.Contains(null) ? null : string.Join(',', parts);
    }

    /// <summary>Returns the hash of the one key that these conditions allow, or null if they do not name one.</summary>
    public static KeyHash? Find(IReadOnlyList<Column> columns, IReadOnlyList<ColumnCondition> conditions)
    {
        string?[] values = Array.ConvertAll(KeyColumns.Of(columns), column => conditions
            .Where(condition => condition.Operator == "=" && condition.FindColumn(columns) == column)
            .Select(condition => (column.Type, condition.Kind) switch
            {
                ("string", "text") => condition.Value,
                ("uuid", "text") when Guid.TryParseExact(condition.Value, "D", out Guid uuid) => uuid.ToString(),
                ("int" or "long", "text" or "number") when long.TryParse(condition.Value, CultureInfo.InvariantCulture, out long whole) =>
                    whole.ToString(CultureInfo.InvariantCulture),
                _ => null,
            })
            .FirstOrDefault(value => value is not null));
        return values.Length == 0 || values.Contains(null) ? null : Of(values.OfType<string>());
    }

    public int CompareTo(KeyHash other) => (High, Low).CompareTo((other.High, other.Low));
}
