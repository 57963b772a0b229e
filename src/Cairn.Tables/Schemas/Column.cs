using System.Text.Json.Nodes;

namespace Cairn.Tables.Schemas;

/// <param name="Id">Iceberg's field id, by which files name the column.</param>
/// <param name="Name">What SQL calls it today.</param>
/// <param name="Type">The name of a primitive Iceberg type, or the JSON text of a nested one.</param>
/// <param name="IsRequired">It cannot be null.</param>
public sealed record Column(int Id, string Name, string Type, bool IsRequired = false)
{
    /// <summary>The name mapping of its table; null if there is none. It takes no part in comparisons.</summary>
    public NameMapping? Mapping { get; init; }

    /// <summary>Takes no part in comparisons.</summary>
    public ColumnRules Rules { get; init; } = ColumnRules.None;

    /// <summary>The JSON text of its value in files that lack it, or null. It takes no part in comparisons.</summary>
    public string? InitialDefault { get; init; }

    public JsonNode? TypeAsJson() => Type.StartsWith('{') ? JsonNode.Parse(Type) : Type;

    public bool Equals(Column? other) =>
        other is not null && (Id, Name, Type, IsRequired) == (other.Id, other.Name, other.Type, other.IsRequired);

    public override int GetHashCode() => HashCode.Combine(Id, Name, Type, IsRequired);
}
