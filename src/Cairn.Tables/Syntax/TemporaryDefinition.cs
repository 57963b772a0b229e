using Cairn.Tables.Catalog;
using Cairn.Tables.Parsing;

namespace Cairn.Tables.Syntax;

/// <summary>
/// A CREATE TEMPORARY TABLE, as the ordinary CREATE TABLE in the session's own namespace that implements it.
/// </summary>
internal sealed record TemporaryDefinition(string Sql, OnCommit OnCommit)
{
    /// <summary>Returns null for any other statement.</summary>
    public static TemporaryDefinition? Parse(ParsedSql sql)
    {
        string[] words = [.. sql.Nodes.Take(3).Select(node => node.Word)];
        if (words is not (["create", "temp" or "temporary", _]
            or ["create", "global" or "local", "temp" or "temporary"]))
        {
            return null;
        }

        SqlReader reader = new(sql.TrimEnd())
        {
            Usage = "CREATE TEMPORARY TABLE name [(column type, ...)] "
                + "[ON COMMIT {PRESERVE ROWS | DELETE ROWS | DROP}] [AS query]",
        };
        reader.ReadUntil("table", "view", "recursive", "sequence");
        reader.Refuse("CREATE TEMPORARY", "Use a temporary table.", "view", "recursive view", "sequence");
        reader.Expect("table");
        string condition = reader.TryRead("if not exists") ? "IF NOT EXISTS " : "";
        string name = ReadName(reader);
        string columns = reader.IsAt("on commit", "as") ? "" : reader.ReadUntil("on commit", "as");
        OnCommit action = reader.TryRead("on commit") ? ReadAction(reader) : OnCommit.PreserveRows;
        string query = reader.IsAtEnd ? "" : reader.ReadUntil();
        return new($"CREATE TABLE {condition}{TableName.TemporaryNamespace}.{name} {columns} {query}", action);
    }

    /// <summary>Returns the name of the table as it was written, without its namespace.</summary>
    private static string ReadName(SqlReader reader)
    {
        if (reader.Peek(1) == ".")
        {
            if (!reader.ReadName().Equals(TableName.TemporaryNamespace, StringComparison.OrdinalIgnoreCase))
            {
                throw TableException.Invalid(
                    SqlCondition.InvalidTableDefinition, "A temporary table cannot be in a schema. Omit the schema.");
            }

            reader.Expect(".");
        }

        if (!reader.IsAtName)
        {
            throw reader.Unexpected();
        }

        return reader.ReadWord();
    }

    private static OnCommit ReadAction(SqlReader reader)
    {
        if (reader.TryRead("drop"))
        {
            return OnCommit.Drop;
        }

        if (reader.TryRead("delete rows"))
        {
            return OnCommit.DeleteRows;
        }

        reader.Expect("preserve rows");
        return OnCommit.PreserveRows;
    }
}
