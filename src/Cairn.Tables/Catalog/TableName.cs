using System.Text.RegularExpressions;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Catalog;

/// <summary>A table's name within its namespace. Both are kept in lower case, since SQL does not tell the cases apart.</summary>
/// <remarks>Periods separate the levels of a nested namespace. No level and no table name contains a period or a slash.</remarks>
public sealed partial record TableName
{
    public const string DefaultNamespace = "default";

    /// <summary>Holds the temporary tables of a session. Nothing is stored under this name.</summary>
    public const string TemporaryNamespace = "pg_temp";

    /// <summary>The name of the database in information_schema and current_database().</summary>
    public const string CatalogName = "cairn";

    private const int MaxNamespaceLength = 255;

    private TableName(string space, string table) => (Namespace, Table) = (space, table);

    public string Namespace { get; }

    public string Table { get; }

    public bool IsTemporary => Namespace == TemporaryNamespace;

    /// <summary>It has no hyphens, and its parts begin with letters. Only the catalog creates tables with other names.</summary>
    internal bool IsPlain => IsPlainName(Namespace) && IsPlainName(Table);

    internal string Key => $"{StoreKeys.Names}{Namespace}/{Table}";

    /// <summary>Reads "table" or "namespace.table".</summary>
    public static TableName Parse(string text) =>
        text.LastIndexOf('.') is >= 0 and var last ? Of(text[..last], text[(last + 1)..]) : Of(DefaultNamespace, text);

    /// <summary>Reads "namespace.table", or returns null if that is not a valid name.</summary>
    public static TableName? TryParse(string text) =>
        text.LastIndexOf('.') is > 0 and var last && IsValidNamespace(text[..last]) && IsValidName(text[(last + 1)..])
            ? Parse(text)
            : null;

    public static TableName Of(string space, string table) => new(CheckNamespace(space), CheckTable(table));

    /// <summary>Whether SQL uses the name for something of its own.</summary>
    public static bool IsSystemName(string name) => SystemName().IsMatch(name);

    public static TableException TooManyParts() => TableException.NotSupported(
        "A table name can have at most two parts: namespace.table. "
        + "Put a nested namespace in quotes, as in \"sales.eu\".orders. "
        + $"On the PostgreSQL port, the database {CatalogName} can precede them.");

    public override string ToString() => Namespace == DefaultNamespace ? Table : $"{Namespace}.{Table}";

    internal TableName RequirePlain() => IsPlain ? this : throw NotPlain(ToString(), "table");

    internal static TableException NotPlain(string name, string kind) =>
        TableException.Invalid(
            SqlCondition.NotSupported,
            $"'{name}' is not a valid {kind} name. Use a letter followed by up to 63 letters, digits or underscores.");

    internal static bool IsPlainName(string name) => char.IsAsciiLetter(name[0]) && !name.Contains('-', StringComparison.Ordinal);

    internal static string CheckNamespace(string space)
    {
        if (space.Equals(TemporaryNamespace, StringComparison.OrdinalIgnoreCase))
        {
            return TemporaryNamespace;
        }

        if (FindProblem(space) is { } problem)
        {
            throw problem;
        }

        return space.ToLowerInvariant();
    }

    internal static bool IsValidName(string name) => ValidName().IsMatch(name) && !IsSystemName(name);

    /// <summary>Whether tables can be stored in such a namespace, which excludes the temporary one.</summary>
    internal static bool IsValidNamespace(string space) => FindProblem(space) is null;

    private static TableException? FindProblem(string space)
    {
        if (space.Length > MaxNamespaceLength)
        {
            return TableException.Invalid(
                SqlCondition.NameTooLong,
                $"A namespace can have at most {MaxNamespaceLength} characters in all its levels.");
        }

        string[] levels = space.Split('.');
        string first = levels[0].ToLowerInvariant();
        if (Array.Find(levels, level => !IsValidName(level)) is { } invalid)
        {
            return NotValid(invalid, "namespace");
        }

        return IsReserved(first)
            ? TableException.Invalid(
                SqlCondition.ReservedName, $"The name '{first}' is reserved in SQL. Choose another namespace.")
            : null;
    }

    private static bool IsReserved(string level) =>
        level is "main" or "temp" or "system" or "memory" or "information_schema" or "_cairn";

    private static string CheckTable(string name) =>
        IsValidName(name) ? name.ToLowerInvariant() : throw NotValid(name, "table");

    private static TableException NotValid(string name, string kind) => TableException.Invalid(
        SqlCondition.NotSupported,
        $"'{(name.Length > 80 ? name[..80] : name)}' is not a valid {kind} name. Use up to 64 "
        + "letters, digits, underscores or hyphens, and do not begin with a hyphen, duckdb_, sqlite_, pragma_ or pg_.");

    [GeneratedRegex(@"^[a-zA-Z0-9_][a-zA-Z0-9_-]{0,63}\z")]
    private static partial Regex ValidName();

    [GeneratedRegex("^(duckdb|sqlite|pragma|pg)_", RegexOptions.IgnoreCase)]
    private static partial Regex SystemName();
}
