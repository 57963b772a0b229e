using Cairn.Tables.Catalog;

namespace Cairn.Tables.Syntax;

/// <summary>Parses COMMENT ON.</summary>
internal static class CommentParser
{
    /// <summary>Starts after the word COMMENT.</summary>
    public static CommentCommand Read(SqlReader reader)
    {
        reader.Usage = "COMMENT ON {TABLE name | VIEW name | COLUMN table.name | SCHEMA name} IS {'text' | NULL}";
        reader.Expect("on");
        if (reader.TryRead("schema"))
        {
            return new CommentCommand.OnSchema(TableName.CheckNamespace(reader.ReadName()), ReadText(reader));
        }

        if (reader.IsAt("table", "view"))
        {
            string kind = reader.ReadWord().ToLowerInvariant();
            return new CommentCommand.OnRelation(kind, reader.ReadTableName(), null, ReadText(reader));
        }

        reader.Expect("column");
        TableName table = reader.Peek(3) == "."
            ? reader.ReadTableName()
            : TableName.Of(TableName.DefaultNamespace, reader.ReadName());
        reader.Expect(".");
        return new CommentCommand.OnRelation("column", table, reader.ReadName(), ReadText(reader));
    }

    /// <summary>As in PostgreSQL, an empty text means no comment.</summary>
    private static string? ReadText(SqlReader reader)
    {
        reader.Expect("is");
        if (reader.TryRead("null"))
        {
            return null;
        }

        reader.Demand(reader.Next is { IsString: true, Word: ['\'' or 'e' or '$', ..] });
        return reader.Read().Value is { Length: > 0 } text ? text : null;
    }
}
