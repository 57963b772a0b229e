namespace Cairn.Tables.Engine;

/// <summary>The validated options of read_parquet, read_csv or read_json. An option that is null is detected from the objects.</summary>
public sealed record ObjectOptions(ObjectFormat Format)
{
    public bool HasPartitions { get; init; } = true;

    public bool HasFilename { get; init; }

    public char? Separator { get; init; }

    public bool? HasHeader { get; init; }

    public int SkippedRows { get; init; }

    public bool IsAllText { get; init; }

    public bool? HasDecimalComma { get; init; }

    public string? NullText { get; init; }

    public string? DateFormat { get; init; }

    public string? TimestampFormat { get; init; }

    /// <summary>True if each top-level JSON object is a row, and false if its only array has the rows.</summary>
    public bool? HasTopLevelRows { get; init; }

    /// <summary>The last row of a CSV object is data, even if it looks like a total.</summary>
    public bool KeepsTotals { get; init; }

    /// <summary>Replaces the detected types of these columns.</summary>
    public IReadOnlyList<ResultColumn> Types { get; init; } = [];

    /// <summary>Types lists all columns, in order.</summary>
    public bool DeclaresColumns { get; init; }

    public string? FindType(string column) =>
        Types.FirstOrDefault(declared => declared.Name.Equals(column, StringComparison.OrdinalIgnoreCase))?.Type;

    /// <summary>Refuses a type for a column that the objects do not have.</summary>
    public void RequireColumns(IEnumerable<string> present)
    {
        if (Types.Select(column => column.Name).Except(present, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } missing)
        {
            throw TableException.Invalid($"The option types names the column {missing}, which does not exist. Use DESCRIBE to list them.");
        }
    }
}
