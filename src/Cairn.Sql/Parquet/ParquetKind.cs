namespace Cairn.Sql.Parquet;

/// <summary>The types of Parquet that need special care when DuckDB reads or casts them.</summary>
internal enum ParquetKind
{
    Other,

    /// <summary>A byte array that DuckDB reads as BLOB. Older writers also store text in this way.</summary>
    Bytes,
    Text,
    Floating,

    /// <summary>A time in UTC with a unit of microseconds or milliseconds.</summary>
    UtcTime,

    /// <summary>A time in UTC with a unit of nanoseconds. DuckDB reads only its microseconds.</summary>
    UtcNanoseconds,

    /// <summary>A time without a zone and with a unit of nanoseconds. DuckDB reads it exactly.</summary>
    LocalNanoseconds,

    /// <summary>The timestamp of Hive and Impala. It holds nanoseconds, but DuckDB reads only microseconds.</summary>
    Int96,
}
