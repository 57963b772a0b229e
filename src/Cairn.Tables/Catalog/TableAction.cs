namespace Cairn.Tables.Catalog;

/// <summary>An action on a table or a namespace. No action implies another.</summary>
public enum TableAction
{
    /// <summary>Seeing the name, the schema and the rows.</summary>
    Read,

    /// <summary>Adding, changing and deleting rows.</summary>
    Write,
    Create,

    /// <summary>Changing columns, settings or properties.</summary>
    Alter,
    Drop,
}
