namespace Cairn.Tables.Transactions;

/// <summary>What the end of a transaction does to a temporary table.</summary>
public enum OnCommit
{
    PreserveRows,
    DeleteRows,
    Drop,
}
