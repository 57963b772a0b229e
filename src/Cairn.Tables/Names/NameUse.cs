namespace Cairn.Tables.Names;

/// <summary>What a name in a statement stands for.</summary>
internal enum NameUse
{
    /// <summary>A table or view that must exist.</summary>
    Existing,

    /// <summary>The table or view that the statement creates.</summary>
    Created,

    /// <summary>A column that is written with its database, namespace and table.</summary>
    Column,
}
