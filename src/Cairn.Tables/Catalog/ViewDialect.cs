namespace Cairn.Tables.Catalog;

/// <summary>Stores the meaning that a view's query had in the session that created it.</summary>
internal static class ViewDialect
{
    /// <summary>The entry in the summary of a view's version. A view without it has DuckDB's meaning.</summary>
    public const string Property = "cairn.dialect";

    /// <summary>
    /// The dialect of a representation that DuckDB and older nodes would misread, and therefore must not run.
    /// </summary>
    public const string Postgres = "cairn-postgres";

    private const string Default = "postgres-port";
    private const string Strict = "postgres-semantics";

    /// <summary>Whether the query needs the representation <see cref="Postgres"/>.</summary>
    public static bool IsExclusive(SqlDialect dialect) =>
        dialect.HasPostgresSemantics || TimeZones.FindOffset(dialect.TimeZone) != TimeSpan.Zero;

    public static string Encode(SqlDialect dialect) =>
        $"{(dialect.HasPostgresSemantics ? Strict : Default)} {dialect.TimeZone}";

    public static SqlDialect Decode(string? text) => text?.Split(' ') switch
    {
        null => SqlDialect.Native,
        [var name and (Default or Strict), var zone] =>
            new SqlDialect { IsPostgres = true, HasPostgresSemantics = name == Strict, TimeZone = zone },
        _ => throw TableException.Invalid($"The view's {Property} is unknown. Upgrade this node, or replace the view."),
    };
}
