using System.Text.Json.Serialization;

namespace Cairn.Tables.Catalog;

/// <summary>The table to which another table has passed its name.</summary>
/// <param name="Id">The ID of the table that receives the name.</param>
/// <param name="Name">The name, in the form "namespace.table" or "table".</param>
internal sealed record Successor(string Id, string Name)
{
    /// <summary>Set by a restore. The successor is not staged, and receives the name only while its root has this version.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Version { get; init; }
}
