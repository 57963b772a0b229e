using Cairn.Sql.Scans;
using Cairn.Sql.Text;
using Cairn.Tables;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.ObjectQueries;

/// <summary>Chooses one type for a column whose objects disagree about it, and converts their values.</summary>
/// <remarks>
/// Purpose: the type that DuckDB chooses for a UNION can round numbers and turn booleans into numbers.
/// Invariant: a value is converted exactly, or it fails the statement that reads it. Other columns stay readable.
/// </remarks>
internal static class CommonType
{
    private const string Zoned = "TIMESTAMP WITH TIME ZONE";

    // The integer types by size, with the number of bits and of decimal digits that their largest values have.
    private static readonly (string Name, int Bits, int Digits)[] Integers =
    [
        ("TINYINT", 7, 3), ("UTINYINT", 8, 3), ("SMALLINT", 15, 5), ("USMALLINT", 16, 5), ("INTEGER", 31, 10),
        ("UINTEGER", 32, 10), ("BIGINT", 63, 19), ("UBIGINT", 64, 20), ("HUGEINT", 127, 39),
    ];

    // In each of these lists, a type takes the values of the types before it.
    private static readonly string[][] Families =
        [["DATE", "TIMESTAMP", "TIMESTAMP_NS", Zoned], ["TIME", "TIME_NS"], ["VARCHAR", "BLOB"]];

    public static TypeTree Choose(TypeTree first, TypeTree second)
    {
        if (!first.IsScalar && first.Name == second.Name)
        {
            return new(first.Name,
            [
                .. first.Members.Select(member => (member.Name, Widen(member.Type, second.FindMember(member.Name)))),
                .. second.Members.Where(member => first.FindMember(member.Name) is null),
            ]);
        }

        if (Find(first, second) is { } common)
        {
            return TypeTree.Scalar(common);
        }

        // DuckDB reads Parquet's type for columns without values as INTEGER, so that type gives way to any other.
        return first.Name == "INTEGER" ? second : first;

        static TypeTree Widen(TypeTree type, TypeTree? other) => other is null ? type : Choose(type, other);
    }

    /// <param name="value">SQL for the value.</param>
    /// <param name="own">Its type.</param>
    /// <param name="common">The type that was chosen for the column.</param>
    /// <param name="place">Names the column and the object in errors.</param>
    public static string Convert(string value, TypeTree own, TypeTree common, string place) =>
        own.ConvertTo(value, common, (part, from, to) =>
        {
            string exact = Find(from, to) == to.Name ? TryConvert(part, from.Name, to.Name) : "NULL";
            string problem = $"in {place} has the type {from.Name}, and cannot be converted exactly to {to.Name}, "
                + "which the column needs for other objects. Query the objects separately.";
            string fail = ObjectSql.Refuse(SqlCondition.DatatypeMismatch, $"{part}::VARCHAR", problem);
            return AlwaysFits(from.Name, to.Name)
                ? exact
                : $"coalesce(({exact})::{to}, CASE WHEN {part} IS NOT NULL THEN {fail} END)";
        });

    /// <summary>Returns the scalar type that takes the values of both types, or null if there is none.</summary>
    private static string? Find(TypeTree first, TypeTree second)
    {
        string[] names = [first.Name, second.Name];
        if (names.Contains("JSON"))
        {
            return "JSON";
        }

        if (!first.IsScalar || !second.IsScalar)
        {
            return null;
        }

        if (first.Name == second.Name)
        {
            return first.Name;
        }

        if (Families.FirstOrDefault(family => names.All(family.Contains)) is { } related)
        {
            return related.Last(names.Contains);
        }

        if (names.All(name => name is "FLOAT" or "DOUBLE" || FindDigits(name) is not null))
        {
            return names.Any(name => name is "FLOAT" or "DOUBLE") ? "DOUBLE" : ChooseExact(first.Name, second.Name);
        }

        return names.Contains("VARCHAR") ? "VARCHAR" : null;
    }

    private static string ChooseExact(string first, string second)
    {
        if (FindBits(first) is { } firstBits && FindBits(second) is { } secondBits)
        {
            bool isUnsigned = first[0] == 'U' && second[0] == 'U';
            int bits = Math.Max(firstBits, secondBits);
            return Integers.First(type => type.Bits >= bits && (isUnsigned || type.Name[0] != 'U')).Name;
        }

        (int Whole, int Scale)[] digits = [FindDigits(first)!.Value, FindDigits(second)!.Value];
        int scale = digits.Max(type => type.Scale);
        return $"DECIMAL({Math.Min(ColumnTypes.MaxPrecision, digits.Max(type => type.Whole) + scale)},{scale})";
    }

    private static int? FindBits(string type) =>
        Integers.Where(integer => integer.Name == type).Select(integer => (int?)integer.Bits).FirstOrDefault();

    /// <summary>Returns the digits before and after the point, or null if the type is no integer or decimal.</summary>
    private static (int Whole, int Scale)? FindDigits(string type)
    {
        if (ColumnTypes.FindDecimal(type.ToLowerInvariant()) is var (precision, scale))
        {
            return (precision - scale, scale);
        }

        return Array.Find(Integers, entry => entry.Name == type) is { Digits: > 0 } found ? (found.Digits, 0) : null;
    }

    /// <summary>These conversions need no check.</summary>
    private static bool AlwaysFits(string from, string to) => (FindDigits(from), FindDigits(to)) switch
    {
        ({ } own, { } common) => own.Whole <= common.Whole && own.Scale <= common.Scale
            && ChooseExact(from, to) == to,
        ({ } own, null) => to == "DOUBLE" && own.Whole + own.Scale <= ExactText.DoubleDigits,
        _ => (from, to) is ("FLOAT", "DOUBLE"),
    };

    /// <summary>Returns an expression that is NULL for a value that would change.</summary>
    private static string TryConvert(string value, string from, string to)
    {
        string text = $"{value}::VARCHAR";
        return (from, to) switch
        {
            _ when FindBits(to) is not null => ParquetScan.Widen(value, to),
            _ when AlwaysFits(from, to) => $"{value}::{to}",
            (_, "JSON") => $"to_json({value})",
            (_, "BLOB") => $"encode({value})",
            (_, "DOUBLE") when FindBits(from) is not null =>
                $"CASE WHEN TRY_CAST({value}::DOUBLE AS HUGEINT) = {value} THEN {value}::DOUBLE END",
            (_, "DOUBLE") => $"CASE WHEN {ExactText.HasSameDigits(text, $"{text}::DOUBLE")} THEN {text}::DOUBLE END",

            // As in a table, a time without a zone is in UTC, whatever the zone of the session is.
            ("TIMESTAMP_NS", Zoned) =>
                $"CASE WHEN {value}::TIMESTAMP::TIMESTAMP_NS = {value} THEN timezone('UTC', {value}::TIMESTAMP) END",
            (_, Zoned) => $"timezone('UTC', TRY_CAST({value} AS TIMESTAMP))",
            _ => $"TRY({value}::{to})",
        };
    }
}
