using Cairn.Tables.Schemas;

namespace Cairn.Tables.Catalog;

/// <summary>Checks what a user sets for a table.</summary>
internal static class SettingRules
{
    private const int MaxBufferRows = 1_000_000;
    private const int MaxFlushSeconds = 3_600;
    private const int MaxRetentionDays = 36_500;
    private const int MaxPrefixLength = 64;
    private const int MaxBytes = 32 << 10;

    /// <returns>The settings as they are stored.</returns>
    public static string Encode(TableSettings settings)
    {
        string json = JsonText.EncodeText(settings with { SortBy = [.. settings.SortBy.Select(ColumnName.Clean).Distinct()] });
        string? problem = settings switch
        {
            { BufferSize: < 0 or > MaxBufferRows } => $"buffer_size must be between 0 and {MaxBufferRows}.",
            { FlushIntervalSeconds: < 0 or > MaxFlushSeconds } => $"flush_interval_seconds must be between 0 and {MaxFlushSeconds}.",
            { RetentionDays: < 0 or > MaxRetentionDays } => $"retention_days must be between 0 (keep all rows) and {MaxRetentionDays}.",
            { AutoColumns: < 0 or > TableLimits.Columns } => $"auto_columns must be between 0 and {TableLimits.Columns}.",
            { IdStrategy: not ("uuid" or "snowflake" or "custom" or "user_provided") } =>
                "id_strategy must be uuid, snowflake, custom or user_provided.",
            { IdMaxLength: < 0 or > TableLimits.IdLength } => $"id_validation.max_length must be between 1 and {TableLimits.IdLength}.",
            { IdPrefix.Length: > MaxPrefixLength } => $"id_prefix must be at most {MaxPrefixLength} characters.",
            _ when json.Length > MaxBytes => $"A table's settings must not exceed {MaxBytes >> 10} KiB.",
            _ => RowIds.FindProblem(settings),
        };
        return problem is null ? json : throw TableException.Invalid(problem);
    }

    /// <summary>This check is only for SQL. Through the API, sort_by may name a column that later rows will add.</summary>
    public static void CheckSortColumns(TableSettings settings, IEnumerable<string> columns)
    {
        if (settings.SortBy.Select(ColumnName.Clean).Except(columns.Select(ColumnName.Clean))
            .FirstOrDefault() is { } unknown)
        {
            throw TableException.Invalid($"sort_by names the column {unknown}, which the table does not have.");
        }
    }

    /// <summary>The setting holds cleaned names, which may differ from those of the columns.</summary>
    public static string[] FindSortColumns(TableSettings settings, IReadOnlyList<Column> columns) =>
    [
        .. settings.SortBy.SelectMany(name => columns.Select(column => column.Name)
            .Where(own => ColumnName.Clean(own) == name).OrderBy(own => own != name).Take(1)),
    ];
}
