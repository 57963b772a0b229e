using Cairn.Tables.Storage;

namespace Cairn.Tables.Engine;

/// <summary>The objects of one reference, after authorization and partition pruning.</summary>
/// <param name="Reference">Its filters contain the values of the statement's parameters.</param>
/// <param name="Objects">At least one.</param>
/// <param name="KeyColumns">The columns that come from the keys. They hide columns of the same name in the objects.</param>
public sealed record ObjectScan(ObjectReference Reference, IReadOnlyList<SourceObject> Objects, IReadOnlyList<KeyColumn> KeyColumns)
{
    public bool IsKeyColumn(string name) => KeyColumns.Any(column => column.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
}
