using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Dialect;

/// <summary>Finds the column that a name means in PostgreSQL.</summary>
/// <remarks>
/// Invariant: a column is printed with its table. DuckDB thus cannot prefer an alias or another table, and equal
/// expressions have the same SQL.
/// </remarks>
internal sealed class ColumnBinder(Translation translation, Scope scope)
{
    /// <summary>Returns the parts of a reference to a column. A part without quotes is in lower case.</summary>
    public static string[] ReadNames(JsonNode reference, SourceText source) =>
    [
        .. reference.Texts("column_names").Select((name, index) =>
            name.Any(char.IsAsciiLetterUpper) && source.Find(reference) is { } start
            && ScopeColumn.AreSame(source[start + (2 * index)], name)
                ? string.Concat(name.Select(letter => char.IsAscii(letter) ? char.ToLowerInvariant(letter) : letter))
                : name),
    ];

    /// <summary>Returns null if no column has this name.</summary>
    public Term? Find(string[] names)
    {
        if (scope.FindOwner(names) is not { } owner)
        {
            return null;
        }

        // Only DuckDB lets a subquery without LATERAL see its neighbors, and it prefers the subquery's own aliases.
        bool isAlias = names is [var word] && scope.Aliases.ContainsKey(word);
        if (isAlias && !owner.Shows(names))
        {
            return null;
        }

        ScopeColumn[] found = owner.ListColumns(names);
        ScopeColumn column = found[0];
        bool mayMeanAlias = isAlias && owner == scope && !column.IsShared && scope.YieldsToAlias(column);
        if (mayMeanAlias || (names.Length == 1 && scope.HidesTable))
        {
            return column.Value with { Sql = SqlText.Name(column.Name) };
        }

        if (found.Count(other => ScopeColumn.AreSame(other.Name, column.Name)) > 1)
        {
            throw TableException.Invalid(
                SqlCondition.AmbiguousColumn, $"The column \"{column.Name}\" is ambiguous. Add the name of its table.");
        }

        if (DiffersInCase(column, names[^1]) && owner.Outer?.FindAnyColumn(names)?.Label == names[^1])
        {
            translation.Refuse(
                $"the name {names[^1]} where a subquery also has \"{column.Label}\"", "Add the name of its table.");
        }

        for (Scope inner = scope; inner != owner && !owner.IsLambda; inner = inner.Outer!)
        {
            if (inner.Columns.Any(other => Captures(other, column)))
            {
                translation.Refuse(
                    $"the outer column {column.Value} where a subquery reuses the name of its table",
                    "Give the table another alias.");
            }
        }

        return column.Value;
    }

    /// <summary>Whether the statement writes the column's name in quotes, and with other capitals.</summary>
    public bool DiffersInCase(ScopeColumn column, string name) => column.Label != name
        && ScopeColumn.AreSame(column.Label, name) && translation.Source.Fold(column.Label) != name;

    /// <summary>DuckDB also reads a.b as the field b of the JSON column a.</summary>
    private static bool Captures(ScopeColumn inner, ScopeColumn outer) =>
        inner.Value.Sql.EndsWith(outer.Value.Sql, StringComparison.OrdinalIgnoreCase) || (inner.Value.Type.IsJson
            && outer.Value.Sql.StartsWith($"{SqlText.Name(inner.Name)}.", StringComparison.OrdinalIgnoreCase));
}
