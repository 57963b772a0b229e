using Cairn.Tables.Schemas;

namespace Cairn.Tables.Catalog;

/// <summary>The properties of a table, view or namespace that hold its comments.</summary>
/// <remarks>
/// Purpose: Iceberg's own place for the comment of a column is the schema. Each COMMENT would then add a whole schema
/// to the metadata, and would conflict with concurrent changes of the columns.
/// </remarks>
internal static class Comments
{
    /// <summary>Other engines use this property too.</summary>
    public const string Property = "comment";

    private const string ColumnPrefix = "cairn.comment.";

    /// <summary>Every commit of a table writes all its comments again.</summary>
    private const int MaxTotalLength = 250_000;

    public static bool IsComment(string property) =>
        property == Property || property.StartsWith(ColumnPrefix, StringComparison.Ordinal);

    /// <summary>The field ID lets the comment follow a renamed column.</summary>
    public static string PropertyOf(Column ofTable) => $"{ColumnPrefix}{ofTable.Id}";

    public static string PropertyOf(ColumnDeclaration ofView) => ColumnPrefix + ColumnName.Fold(ofView.Name);

    /// <summary>Checks the size that all comments have once the property is set to the text.</summary>
    public static void CheckSize(IEnumerable<KeyValuePair<string, string>> properties, string property, string? text)
    {
        int others = properties.Where(pair => IsComment(pair.Key) && pair.Key != property)
            .Sum(pair => pair.Value.Length);
        if (others + text?.Length > MaxTotalLength)
        {
            throw TableException.LimitExceeded(
                $"The comments of a table, view or schema can have {MaxTotalLength} characters in all. Shorten them.");
        }
    }
}
