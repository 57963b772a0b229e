using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Queries;

/// <summary>Leaves out files whose bounds show that no row meets a condition. In any doubt a file stays.</summary>
/// <remarks>Floating-point columns are not looked at: SQL puts NaN above all numbers, and bounds leave it out.</remarks>
public static class FileFilter
{
    public static IReadOnlyList<ScanFile> Apply(
        IReadOnlyList<ScanFile> files, IReadOnlyList<Column> columns, IEnumerable<ColumnCondition> conditions)
    {
        foreach (ColumnCondition condition in conditions)
        {
            if (condition.FindColumn(columns) is { } column && FindExclusion(column.Type, condition) is { } isExcluded)
            {
                files = [.. files.Where(scan =>
                    !isExcluded(scan.File.LowerBounds.GetValueOrDefault(column.Id), scan.File.UpperBounds.GetValueOrDefault(column.Id)))];
            }
        }

        return files;
    }

    /// <summary>Tells from a lower and an upper bound that no value meets the condition; null if bounds cannot tell.</summary>
    /// <remarks>A bound has Iceberg's binary form, or is null. One that equals the constant excludes nothing.</remarks>
    public static Func<byte[]?, byte[]?, bool>? FindExclusion(string type, ColumnCondition condition) =>
        FindComparison(type, condition) is { } compare
            ? (lower, upper) => (condition.Operator is "=" or "<" or "<=" && compare(lower) > 0)
                || (condition.Operator is "=" or ">" or ">=" && compare(upper) < 0)
            : null;

    /// <summary>Puts the values of parameters into the conditions that name them.</summary>
    public static IEnumerable<ColumnCondition> Bind(IEnumerable<ColumnCondition> conditions, IReadOnlyList<JsonElement> parameters) =>
        conditions.Select(condition => condition.Kind == "parameter"
            && int.TryParse(condition.Value, CultureInfo.InvariantCulture, out int number)
            && parameters.ElementAtOrDefault(number - 1) is { ValueKind: JsonValueKind.String or JsonValueKind.Number } value
            && (value.ValueKind == JsonValueKind.String || condition.CastKind is null or "number")
                ? condition with
                {
                    Kind = condition.CastKind ?? (value.ValueKind == JsonValueKind.String ? "text" : "number"),
                    Value = value.ToString(),
                }
                : condition);

    /// <summary>A bound of a whole number or a time. A column that was widened has bounds of both sizes.</summary>
    public static long? ReadWhole(byte[]? bound) => bound?.Length switch
    {
        sizeof(int) => BinaryPrimitives.ReadInt32LittleEndian(bound),
        sizeof(long) => BinaryPrimitives.ReadInt64LittleEndian(bound),
        _ => null,
    };

    /// <summary>Compares a bound with the constant; null where there is no bound.</summary>
    private static Func<byte[]?, int?>? FindComparison(string type, ColumnCondition condition)
    {
        if ((type, condition.Kind) is ("string", "text"))
        {
            byte[] text = Encoding.UTF8.GetBytes(condition.Value);
            return bound => bound?.AsSpan().SequenceCompareTo(text);
        }

        // SQL treats a zone in the text differently for each type, and may round what is finer than a microsecond.
        (long Value, long Margin)? constant = (type, condition.Kind) switch
        {
            ("int" or "long" or "date" or "timestamp" or "timestamptz", ColumnCondition.StoredKind) =>
                (long.Parse(condition.Value, CultureInfo.InvariantCulture), 0),
            ("int" or "long", "number" or "text") when long.TryParse(condition.Value, CultureInfo.InvariantCulture, out long whole) =>
                (whole, 0),
            ("timestamp" or "timestamptz", "text" or "time") when TimeText.TryParse(condition.Value, out DateTimeOffset time)
                && time.Offset == TimeSpan.Zero => (
                    TimeText.ToMicroseconds(time),
                    condition.IsLocalTime ? TimeSpan.MicrosecondsPerDay : condition.Value.Contains('.') ? 1 : 0),
            _ => null,
        };
        return constant is var (value, margin)
            ? bound => ReadWhole(bound) is { } known ? (known > value + margin ? 1 : known < value - margin ? -1 : 0) : null
            : null;
    }
}
