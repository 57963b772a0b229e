using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Parquet;

/// <summary>Takes the least and greatest values of columns from the statistics of a file that a worker wrote.</summary>
/// <remarks>For these types Parquet's plain encoding is Iceberg's binary form.</remarks>
internal static class ParquetBounds
{
    // Every manifest entry holds them, so only the first columns and short texts have bounds.
    private const int MaxColumns = 32;
    private const int MaxTextBytes = 64;

    private static readonly Comparer<byte[]> ByBytes = Comparer<byte[]>.Create((left, right) => left.AsSpan().SequenceCompareTo(right));

    private static readonly Comparer<byte[]> ByNumber = Comparer<byte[]>.Create((left, right) => left.Length == sizeof(int)
        ? BitConverter.ToInt32(left).CompareTo(BitConverter.ToInt32(right))
        : BitConverter.ToInt64(left).CompareTo(BitConverter.ToInt64(right)));

    public static (Dictionary<int, byte[]> Lower, Dictionary<int, byte[]> Upper) Read(ThriftStruct footer, IReadOnlyList<Column> columns)
    {
        ILookup<string, ThriftStruct> chunks = ParquetFooter.ChunksOf(footer);
        Dictionary<int, byte[]> lower = [], upper = [];
        foreach (Column column in columns.OrderBy(column => column.Id)
            .Where(column => column.Type is "int" or "long" or "date" or "timestamp" or "timestamptz" or "string").Take(MaxColumns))
        {
            // A row group that has only nulls in the column has no bounds, and needs none.
            (byte[]? Least, byte[]? Greatest)[] groups = [.. chunks[column.Name]
                .Where(chunk => chunk.FindStruct(12)?.FindNumber(3) != chunk.FindNumber(5))
                .Select(chunk => (chunk.FindStruct(12)?.FindBytes(6), chunk.FindStruct(12)?.FindBytes(5)))];
            if (groups.Length > 0 && groups.All(group => group is ({ Length: <= MaxTextBytes }, { Length: <= MaxTextBytes })))
            {
                Comparer<byte[]> order = column.Type == "string" ? ByBytes : ByNumber;
                lower[column.Id] = groups.Select(group => group.Least!).Min(order)!;
                upper[column.Id] = groups.Select(group => group.Greatest!).Max(order)!;
            }
        }

        return (lower, upper);
    }

    /// <summary>Counts the values and nulls of primitive columns.</summary>
    public static ColumnCounts Count(ThriftStruct footer, IReadOnlyList<Column> columns)
    {
        ILookup<string, ThriftStruct> chunks = ParquetFooter.ChunksOf(footer);
        long NullsOf(Column column) => chunks[column.Name].Sum(chunk => chunk.FindStruct(12)?.FindNumber(3) ?? 0);
        return new ColumnCounts
        {
            Values = [.. columns.Select(column => ((long)column.Id, ParquetFooter.CountRows(footer)))],
            Nulls = [.. columns.Select(column => ((long)column.Id, NullsOf(column)))],
        };
    }
}
