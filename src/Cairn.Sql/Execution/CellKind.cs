namespace Cairn.Sql.Execution;

/// <summary>How the text that DuckDB makes of a value is written.</summary>
internal enum CellKind
{
    Text,

    /// <summary>A boolean or an exact number.</summary>
    Plain,
    Floating,

    /// <summary>A time with six or nine decimal places.</summary>
    LocalTime,
    UtcTime,
    Json,
}
