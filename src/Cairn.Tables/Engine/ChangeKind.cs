namespace Cairn.Tables.Engine;

/// <summary>Determines the columns that the query of a <see cref="ChangeJob"/> selects.</summary>
public enum ChangeKind
{
    /// <summary>The columns of the new rows.</summary>
    Insert,

    /// <summary>The columns of the new rows, and the places of the rows that they replace.</summary>
    Update,

    /// <summary>The places of the deleted rows.</summary>
    Delete,

    /// <summary>The columns of an update, and KeptColumn. The place of an inserted row is null.</summary>
    Merge,
}
