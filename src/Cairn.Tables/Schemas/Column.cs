namespace Cairn.Tables.Schemas;

/// <param name="Id">Iceberg's field id, by which files name the column.</param>
/// <param name="Name">What SQL calls it today.</param>
/// <param name="Type">The name of a primitive Iceberg type, or the JSON text of a nested one.</param>
/// <param name="IsRequired">It cannot be null.</param>
public sealed record Column(int Id, string Name, string Type, bool IsRequired = false);
