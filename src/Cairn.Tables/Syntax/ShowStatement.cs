using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Parsing;

namespace Cairn.Tables.Syntax;

/// <summary>A SHOW, or a DESCRIBE of a table or view, translated into a query of information_schema.</summary>
/// <param name="Query">The equivalent query.</param>
/// <param name="Subject">The table or view whose columns are shown. It must exist, and the caller must be allowed to read it.</param>
internal sealed record ShowStatement(string Query, TableName? Subject = null)
{
    /// <summary>Returns null for other statements, including a DESCRIBE of a query, which DuckDB handles.</summary>
    public static ShowStatement? Parse(ParsedSql sql)
    {
        string verb = SqlNode.At(sql.Nodes, 0).Word;
        if (verb is not ("show" or "describe" or "desc"))
        {
            return null;
        }

        SqlReader reader = new(sql.TrimEnd())
        {
            Usage = "SHOW {TABLES | VIEWS} [FROM namespace], SHOW SCHEMAS, SHOW COLUMNS FROM table, or DESCRIBE table",
        };
        reader.ReadWord();
        ShowStatement? show = (verb == "show" ? ReadShow(reader) : null) ?? ReadDescribe(reader);
        if (show is not null)
        {
            reader.ExpectEnd();
        }

        return show;
    }

    private static ShowStatement? ReadShow(SqlReader reader)
    {
        if (reader.TryRead("schemas") || reader.TryRead("namespaces"))
        {
            return new("SELECT schema_name AS name FROM information_schema.schemata ORDER BY 1");
        }

        if (reader.TryRead("columns from") || reader.TryRead("columns in"))
        {
            return ColumnsOf(reader.ReadTableName());
        }

        bool isOfViews = reader.TryRead("views");
        if (!isOfViews && !reader.TryRead("tables") && !reader.TryRead("all tables"))
        {
            return reader.IsAt("create", "databases", "all") ? throw reader.Unexpected() : null;
        }

        string condition = isOfViews ? "table_type = 'VIEW'" : "true";
        if (reader.TryRead("from") || reader.TryRead("in"))
        {
            condition += $" AND table_schema = {SqlText.Text(TableName.CheckNamespace(reader.ReadName()))}";
        }

        return new("SELECT table_schema AS namespace, table_name AS name, if(table_type = 'VIEW', 'view', 'table') AS type "
            + $"FROM information_schema.tables WHERE {condition} ORDER BY 1, 2");
    }

    private static ShowStatement? ReadDescribe(SqlReader reader)
    {
        reader.TryRead("table");
        bool isOnlyName = reader.IsAtName && reader.Peek(reader.Peek(1) == "." ? 3 : 1).Length == 0;
        return isOnlyName && !reader.IsAt("information_schema .") ? ColumnsOf(reader.ReadTableName()) : null;
    }

    /// <summary>The result has the columns of DuckDB's DESCRIBE.</summary>
    private static ShowStatement ColumnsOf(TableName name) => new(
        "SELECT column_name, data_type AS column_type, is_nullable AS \"null\", column_key AS \"key\", column_default AS \"default\", "
        + $"NULL::VARCHAR AS extra FROM information_schema.columns WHERE table_schema = {SqlText.Text(name.Namespace)} "
        + $"AND table_name = {SqlText.Text(name.Table)} ORDER BY ordinal_position",
        name);
}
