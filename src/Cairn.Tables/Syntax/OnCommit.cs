namespace Cairn.Tables.Syntax;

/// <summary>What the end of a transaction does to a temporary table.</summary>
internal enum OnCommit
{
    PreserveRows,
    DeleteRows,
    Drop,
}
