using System.Text.Json;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Iceberg;

/// <summary>A primitive column, or a primitive field inside a column of structures.</summary>
/// <param name="Id">The field id.</param>
/// <param name="Type">The Iceberg type of the field.</param>
/// <param name="Column">The column that is or contains the field.</param>
/// <param name="Path">The names that lead from the column to the field.</param>
public sealed record SchemaField(int Id, string Type, Column Column, IReadOnlyList<string> Path)
{
    internal static IEnumerable<SchemaField> ListIn(Column column) => Expand(new SchemaField(column.Id, column.Type, column, []));

    private static IEnumerable<SchemaField> Expand(SchemaField parent)
    {
        if (!parent.Type.StartsWith('{'))
        {
            return [parent];
        }

        if (!JsonElement.Parse(parent.Type).TryGetProperty("fields", out JsonElement members))
        {
            return [];
        }

        return members.EnumerateArray().SelectMany(member => Expand(parent with
        {
            Id = member.GetProperty("id").GetInt32(),
            Type = member.GetProperty("type").ToString(),
            Path = [.. parent.Path, member.GetProperty("name").ToString()],
        }));
    }
}
