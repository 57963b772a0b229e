using Cairn.Tables.Engine;

namespace Cairn.Sql.Dialect;

/// <summary>A translated query.</summary>
/// <param name="Sql">The SELECT, without parentheses.</param>
/// <param name="Columns">Each value is a reference to the column by its name, which is unique.</param>
internal sealed record Relation(string Sql, IReadOnlyList<ScopeColumn> Columns)
{
    /// <summary>Gives repeated names a suffix, in the same way as DuckDB.</summary>
    public static string[] MakeUnique(IEnumerable<string> names)
    {
        Dictionary<string, int> counts = new(StringComparer.OrdinalIgnoreCase);
        List<string> unique = [];
        foreach (string name in names)
        {
            string free = name;
            while (!counts.TryAdd(free, 0))
            {
                free = $"{name}_{++counts[name]}";
            }

            unique.Add(free);
        }

        return [.. unique];
    }

    /// <summary>Returns a query that computes these values from the columns of this one.</summary>
    public Relation Select(IReadOnlyList<Term> values)
    {
        ScopeColumn[] columns = [.. Columns.Zip(values, (column, value) => column with
        {
            Value = value.Sql == column.Value.Sql ? value : new Term(column.Value.Sql, value.Type),
        })];
        if (values.Zip(Columns).All(pair => pair.First.Sql == pair.Second.Value.Sql))
        {
            return this with { Columns = columns };
        }

        IEnumerable<string> cells = values.Zip(Columns, (value, column) => $"{value} AS {SqlText.Name(column.Name)}");
        return new Relation($"SELECT {SqlText.List(cells)} FROM ({Sql})", columns);
    }
}
