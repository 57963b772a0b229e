namespace Cairn.Tables.Engine;

/// <summary>A SELECT that is safe to run.</summary>
/// <param name="Sql">The text to run.</param>
/// <param name="Tables">Each table once for each moment at which it is read.</param>
/// <param name="Columns">Every name that could mean a column, in lower case. Null: any column may be read.</param>
/// <param name="IsRepeatable">The same rows give the same answer: it asks for neither the time nor chance.</param>
public sealed record Statement(string Sql, IReadOnlyList<TableReference> Tables, IReadOnlyList<string>? Columns, bool IsRepeatable)
{
    /// <summary>The caller wants the plan, and not the rows.</summary>
    public bool IsExplain { get; init; }

    /// <summary>The inventories and journals that the text reads.</summary>
    public IReadOnlyList<InventoryReference> Inventories { get; init; } = [];

    /// <summary>It has an ORDER BY somewhere.</summary>
    public bool IsSorted { get; init; }

    /// <summary>The places where the text itself reads objects.</summary>
    public IReadOnlyList<ObjectReference> Objects { get; init; } = [];

    /// <summary>The views that the text reads. Each comes after the views that it depends on.</summary>
    public IReadOnlyList<NamedQuery> Views { get; init; } = [];
}
