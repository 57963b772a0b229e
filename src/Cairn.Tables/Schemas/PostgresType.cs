namespace Cairn.Tables.Schemas;

/// <summary>A row of the one table of types, with the names that PostgreSQL, DuckDB and Iceberg have for it.</summary>
/// <param name="Oid">PostgreSQL's fixed identifier of the type.</param>
/// <param name="Name">The name in pg_type.</param>
/// <param name="SqlName">The name that format_type returns.</param>
/// <param name="EngineName">DuckDB's name.</param>
/// <param name="SizeBytes">The size of a binary value, or -1 if it varies.</param>
/// <param name="Category">The letter in pg_type.typcategory.</param>
/// <param name="ArrayOid">The identifier of the array type, or 0 if Cairn has no arrays of this type.</param>
public sealed record PostgresType(
    int Oid, string Name, string SqlName, string EngineName, int SizeBytes, char Category, int ArrayOid)
{
    /// <summary>A parameter that is declared with this type counts as undeclared.</summary>
    public const int UnknownOid = 705;

    public static readonly PostgresType Text = new(25, "text", "text", "VARCHAR", -1, 'S', 1009) { Stored = "string" };
    public static readonly PostgresType Numeric = new(1700, "numeric", "numeric", "DECIMAL", -1, 'N', 1231)
    {
        Aliases = ["dec"],
        Variants = ["UBIGINT", "HUGEINT", "UHUGEINT", "BIGNUM"],
    };
    public static readonly PostgresType Json = new(114, "json", "json", "JSON", -1, 'U', 199) { Stored = "string" };

    // Where several types have the same engine type, results use the first.
    private static readonly PostgresType[] Scalars =
    [
        Text,
        Numeric,
        Json,
        new(16, "bool", "boolean", "BOOLEAN", 1, 'B', 1000) { Stored = "boolean" },
        new(17, "bytea", "bytea", "BLOB", -1, 'U', 1001) { Stored = "binary", Aliases = ["varbinary"] },
        new(21, "int2", "smallint", "SMALLINT", 2, 'N', 1005)
        {
            Stored = "int",
            Variants = ["TINYINT", "UTINYINT"],
        },
        new(22, "int2vector", "int2vector", "int2vector", -1, 'A', 0),
        new(23, "int4", "integer", "INTEGER", 4, 'N', 1007)
        {
            Stored = "int",
            Aliases = ["int"],
            Variants = ["USMALLINT"],
        },
        new(20, "int8", "bigint", "BIGINT", 8, 'N', 1016)
        {
            Stored = "long",
            Variants = ["UINTEGER"],
        },
        new(26, "oid", "oid", "BIGINT", 4, 'N', 1028),
        new(700, "float4", "real", "FLOAT", 4, 'N', 1021) { Stored = "float" },
        new(701, "float8", "double precision", "DOUBLE", 8, 'N', 1022) { Stored = "double" },
        new(18, "char", "\"char\"", "VARCHAR", 1, 'S', 1002),
        new(19, "name", "name", "VARCHAR", 64, 'S', 1003),
        new(UnknownOid, "unknown", "unknown", "VARCHAR", -1, 'X', 0),
        new(1042, "bpchar", "character", "VARCHAR", -1, 'S', 1014),
        new(1043, "varchar", "character varying", "VARCHAR", -1, 'S', 1015) { Stored = "string" },
        new(1082, "date", "date", "DATE", 4, 'D', 1182) { Stored = "date" },
        new(1083, "time", "time without time zone", "TIME", 8, 'D', 1183) { Stored = "time" },
        new(1114, "timestamp", "timestamp without time zone", "TIMESTAMP", 8, 'D', 1115)
        {
            Stored = "timestamp",
            Aliases = ["datetime"],
            Variants = ["TIMESTAMP_S", "TIMESTAMP_MS", "TIMESTAMP_NS"],
        },
        new(1184, "timestamptz", "timestamp with time zone", "TIMESTAMP WITH TIME ZONE", 8, 'D', 1185)
        {
            Stored = "timestamptz",
        },
        new(1186, "interval", "interval", "INTERVAL", 16, 'T', 1187),
        new(1266, "timetz", "time with time zone", "TIME WITH TIME ZONE", 12, 'D', 1270),
        new(2950, "uuid", "uuid", "UUID", 16, 'U', 2951) { Stored = "uuid" },
        new(3802, "jsonb", "jsonb", "JSON", -1, 'U', 3807),
    ];

    private static readonly ILookup<string, PostgresType> ByName =
        (from type in Scalars
         from name in (string[])[type.Name, type.SqlName, type.EngineName, .. type.Aliases, .. type.Variants]
         orderby name != type.Name
         select (name, type)).ToLookup(pair => pair.name, pair => pair.type, StringComparer.OrdinalIgnoreCase);

    public static IReadOnlyList<PostgresType> All { get; } =
    [
        .. Scalars,
        .. from type in Scalars
           where type.ArrayOid != 0
           select new PostgresType(type.ArrayOid, $"_{type.Name}", $"{type.SqlName}[]", $"{type.EngineName}[]", -1, 'A', 0)
           {
               Element = type,
           },
    ];

    /// <summary>The type of an array's elements, or null if this is not an array type.</summary>
    public PostgresType? Element { get; private init; }

    /// <summary>The Iceberg type that holds the values, or null if that depends on a size or there is none.</summary>
    public string? Stored { get; private init; }

    /// <summary>Further names of the type in SQL.</summary>
    private string[] Aliases { get; init; } = [];

    /// <summary>DuckDB's other types whose values a client receives in this type.</summary>
    private string[] Variants { get; init; } = [];

    /// <summary>Finds a scalar type by a name of PostgreSQL or DuckDB. The name float has DuckDB's meaning.</summary>
    public static PostgresType? FindNamed(string name) => ByName[name].FirstOrDefault();

    /// <summary>Returns the type in which statements see a column of a primitive Iceberg type.</summary>
    public static PostgresType? FindStored(string stored) =>
        Scalars.Where(type => type.Stored == stored).MaxBy(type => type.SizeBytes);

    public static PostgresType? Find(int oid) => All.FirstOrDefault(type => type.Oid == oid);

    /// <summary>Returns the type that holds every value of an engine type, or the type with that name in pg_type.</summary>
    public static PostgresType Of(string engineType)
    {
        if (engineType is [.. var element, '[', ']'])
        {
            return FindScalar(element) is { } known ? Find(known.ArrayOid)! : Json;
        }

        bool isNested = engineType.Split('(')[0] is "STRUCT" or "MAP" or "UNION" or "VARIANT" || engineType is [.., ']'];
        return FindScalar(engineType) ?? All.FirstOrDefault(type => type.Name == engineType) ?? (isNested ? Json : Text);
    }

    /// <summary>Returns the precision and scale of a decimal in the encoding of atttypmod, or -1 for any other type.</summary>
    public static int ModifierOf(string engineType) =>
        ColumnTypes.FindDecimal(engineType.Replace("[]", "").ToLowerInvariant()) is var (precision, scale) && Of(engineType) != Json
            ? (precision << 16) + scale + sizeof(int)
            : -1;

    /// <summary>Returns null if the engine type is nested, or if PostgreSQL has no counterpart of it.</summary>
    public static PostgresType? FindScalar(string engineType)
    {
        string name = engineType is [.., ')'] ? engineType.Split('(')[0] : engineType;
        return Scalars.FirstOrDefault(type => type.EngineName == name || type.Variants.Contains(name));
    }
}
