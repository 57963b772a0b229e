using System.Text.Json.Nodes;

namespace Cairn.Sql.Dialect;

/// <summary>The names that an expression can use, with their types.</summary>
/// <remarks>The printed SQL keeps the caller's names, so DuckDB reports a name that is missing or ambiguous.</remarks>
internal sealed class Scope(Scope? outer)
{
    public Scope? Outer => outer;

    /// <summary>The columns are the parameters of a lambda.</summary>
    public bool IsLambda { get; init; }

    /// <summary>The scope of the SELECT in which the expression stands.</summary>
    public Scope Select => IsLambda ? outer!.Select : this;

    /// <summary>
    /// A subquery in FROM without LATERAL is being translated. Only DuckDB lets it see the columns of this scope, and
    /// it prefers the subquery's own aliases.
    /// </summary>
    public bool YieldsToAliases { get; set; }

    /// <summary>The columns of the FROM clause, in the order of *.</summary>
    public List<ScopeColumn> Columns { get; } = [];

    public List<(string Schema, string Name, IReadOnlyList<ScopeColumn> Columns)> Tables { get; } = [];

    /// <summary>The WITH clauses. A recursive one notes that it is read.</summary>
    public Dictionary<string, Func<IReadOnlyList<ScopeColumn>>> Queries { get; } =
        new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The aliases of the select list, which DuckDB allows in all clauses.</summary>
    public Dictionary<string, JsonNode> Aliases { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The SQL of the GROUP BY expressions that hold a numeric as text.</summary>
    public HashSet<string> NumericGroups { get; } = [];

    /// <summary>The SQL of the GROUP BY expressions whose rows are grouped by their sort keys.</summary>
    public HashSet<string> KeyedGroups { get; } = [];

    /// <summary>The columns of each table that an outer join can fill with NULLs.</summary>
    public HashSet<IReadOnlyList<ScopeColumn>> OptionalTables { get; } = [];

    public bool IsOptional(IReadOnlyList<ScopeColumn> table) =>
        OptionalTables.Contains(table) || outer?.IsOptional(table) == true;

    public IReadOnlyList<ScopeColumn>? FindTable(string name) =>
        Tables.Find(table => ScopeColumn.AreSame(table.Name, name)).Columns ?? outer?.FindTable(name);

    public IReadOnlyList<ScopeColumn>? FindQuery(string name) =>
        Queries.TryGetValue(name, out Func<IReadOnlyList<ScopeColumn>>? read) ? read() : outer?.FindQuery(name);

    /// <summary>Looks only at this level.</summary>
    /// <param name="names">The name of a column, which can follow those of its catalog, schema and table.</param>
    public ScopeColumn? FindColumn(string[] names)
    {
        IEnumerable<ScopeColumn> columns = names.Length == 1 ? Columns : Tables
            .Where(table => ScopeColumn.AreSame(table.Name, names[^2])
                && (names.Length == 2 || ScopeColumn.AreSame(table.Schema, names[^3])))
            .SelectMany(table => table.Columns);
        return columns.FirstOrDefault(column => ScopeColumn.AreSame(column.Name, names[^1]))
            ?? columns.FirstOrDefault(column => ScopeColumn.AreSame(column.Synonym, names[^1]));
    }

    /// <summary>Returns the innermost scope that has the column.</summary>
    public Scope? FindOwner(string[] names) => FindColumn(names) is null ? outer?.FindOwner(names) : this;

    public ScopeColumn? FindAnyColumn(string[] names) => FindOwner(names)?.FindColumn(names);
}
