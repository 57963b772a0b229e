using System.Text.Json;
using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Tables.IcebergRest;

/// <summary>Checks the default values that another engine gives to the fields of a table.</summary>
internal static class ColumnDefaults
{
    private const string Initial = "initial-default";

    /// <exception cref="TableException">Invalid: a node would ignore one of the new defaults.</exception>
    public static async Task CheckAsync(
        TableState? before, TableMetadata after, TableEnvironment parts, CancellationToken cancellationToken)
    {
        JsonElement earlier = JsonElement.Parse(before?.Metadata.SchemaJson ?? "{}");
        (int Id, string Kind, string Value)[] added =
            [.. List(JsonElement.Parse(after.SchemaJson)).Except(List(earlier))];
        if (added.Length > 0 && before is { IsManaged: true })
        {
            // A flush writes NULL for the keys that a row of the log lacks, whenever the row was written.
            throw TableException.NotSupported("Cairn writes to this table, and does not apply the default values of "
                + "other engines. Add the column without a default, and fill it with UPDATE.");
        }

        if (added.Any(entry => entry.Kind == Initial))
        {
            // A node of an earlier release reads NULL instead, and would store that when it compacts the table.
            await parts.RequirePostgresTablesAsync("a column with a default value", cancellationToken);
        }
    }

    private static IEnumerable<(int Id, string Kind, string Value)> List(JsonElement type)
    {
        if (type.ValueKind != JsonValueKind.Object)
        {
            return [];
        }

        return type.EnumerateObject().SelectMany(part => part switch
        {
            { Value.ValueKind: JsonValueKind.Null } => [],
            { Name: Initial or "write-default" } => [(type.GetProperty("id").GetInt32(), part.Name, $"{part.Value}")],
            { Name: "fields" } => part.Value.EnumerateArray().SelectMany(List),
            _ => List(part.Value),
        });
    }
}
