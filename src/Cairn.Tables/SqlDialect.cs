namespace Cairn.Tables;

/// <summary>Decides what the expressions of a statement mean.</summary>
public sealed record SqlDialect
{
    /// <summary>DuckDB's meaning, which REST, gRPC and the command line have.</summary>
    public static SqlDialect Native { get; } = new();

    /// <summary>The statement arrived on the PostgreSQL port.</summary>
    public bool IsPostgres { get; init; }

    /// <summary>The documented differences of that port also follow PostgreSQL.</summary>
    public bool HasPostgresSemantics { get; init; }

    /// <summary>
    /// A construct of PostgreSQL without an approved translation keeps DuckDB's meaning, instead of being refused. This
    /// is for SQL that the caller cannot change: a stored view, or the catalog query of a tool.
    /// </summary>
    public bool IsLenient { get; init; }

    /// <summary>The name of the zone in which times without an offset are read, and dates are computed.</summary>
    public string TimeZone { get; init; } = TimeZones.Utc;

    /// <summary>Returns the warning for a statement that depends on a documented difference from PostgreSQL.</summary>
    /// <param name="difference">One or more sentences, without the last full stop.</param>
    public static string DescribeDifference(string difference) =>
        $"{difference}. SET cairn.postgres_semantics = on gives PostgreSQL's meaning.";
}
