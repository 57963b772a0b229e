using Cairn.Tables.Catalog;

namespace Cairn.Tables.Engine;

/// <param name="Name">The table, perhaps with its namespace.</param>
/// <param name="View">The name under which the text to run reads it.</param>
/// <param name="Snapshot">From AT (VERSION => ...).</param>
/// <param name="Time">From AT (TIMESTAMP => ...).</param>
/// <param name="Conditions">Conditions that every row of the table must meet to have an effect on the answer.</param>
public sealed record TableReference(
    string Name, string View, long? Snapshot, DateTimeOffset? Time, IReadOnlyList<ColumnCondition> Conditions)
{
    /// <summary>The catalog in which a statement finds the table that it changes, with the file and position of each row.</summary>
    public const string TargetCatalog = "@target";

    /// <summary>The schema that takes the place of information_schema in the text to run.</summary>
    public const string ListingSchema = "@information_schema";

    /// <summary>The branch or tag from AT (VERSION => 'name').</summary>
    public string? Ref { get; init; }

    public bool IsTarget => View.StartsWith(TargetCatalog, StringComparison.Ordinal);

    /// <summary>Name is the name of a table in information_schema.</summary>
    public bool IsListing => View.StartsWith(ListingSchema, StringComparison.Ordinal);

    public static TableReference Of(TableName name) =>
        new(name.ToString(), $"{name.Namespace.Replace('.', SqlText.InnerPeriod)}.{name.Table}", null, null, []);

    public static TableReference TargetOf(TableName name) => Of(name) with { View = $"{TargetCatalog}.{Of(name).View}" };

    /// <summary>Keeps the first reference to each view. A table that is named twice is read in full.</summary>
    public static IReadOnlyList<TableReference> Combine(IEnumerable<TableReference> tables) =>
        [.. tables.GroupBy(table => table.View).Select(same => same.Count() == 1 ? same.First() : same.First() with { Conditions = [] })];
}
