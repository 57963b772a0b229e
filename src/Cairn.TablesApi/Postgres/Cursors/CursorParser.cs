using System.Globalization;
using Cairn.Tables.Parsing;
using Cairn.Tables.Syntax;

namespace Cairn.TablesApi.Postgres.Cursors;

/// <summary>Parses the statements that use cursors.</summary>
internal static class CursorParser
{
    /// <summary>No result has this many rows, and adding it to a position cannot overflow.</summary>
    public const long AllRows = long.MaxValue / 2;

    /// <summary>Returns null for any other statement.</summary>
    public static CursorCommand? Parse(ParsedSql sql) => SqlNode.At(sql.Nodes, 0).Word switch
    {
        "declare" => ReadDeclare(Open(sql, "DECLARE name [BINARY] [[NO] SCROLL] CURSOR [WITH HOLD] FOR query")),
        "fetch" => ReadFetch(Open(sql, "FETCH [direction] [FROM] name"), isMove: false),
        "move" => ReadFetch(Open(sql, "MOVE [direction] [FROM] name"), isMove: true),
        "close" => ReadClose(Open(sql, "CLOSE name or CLOSE ALL")),
        _ => null,
    };

    /// <summary>Returns a reader that stands after the first word.</summary>
    private static SqlReader Open(ParsedSql sql, string usage)
    {
        SqlReader reader = new(sql) { Usage = usage };
        reader.Read();
        return reader;
    }

    private static CursorCommand.Declare ReadDeclare(SqlReader reader)
    {
        string name = reader.ReadFoldedName();
        HashSet<string> options = [];
        while (!reader.TryRead("cursor"))
        {
            bool isNegated = reader.TryRead("no");
            string option = reader.Next.Word;
            reader.Demand(option == "scroll" || (!isNegated && option is "binary" or "insensitive" or "asensitive"));
            reader.Demand(option != "scroll" || !options.Contains(isNegated ? "scroll" : "no scroll"));
            options.Add(isNegated ? "no scroll" : option);
            reader.Read();
        }

        bool isHeld = !reader.TryRead("without hold") && reader.TryRead("with hold");
        reader.Expect("for");
        string query = reader.ReadUntil();
        return new(name, options.Contains("binary"), !options.Contains("no scroll"), isHeld) { Query = query };
    }

    private static CursorCommand.Fetch ReadFetch(SqlReader reader, bool isMove)
    {
        // A cursor may have a name such as "next", so the last word is never a direction.
        (FetchDirection direction, long count) =
            reader.Peek(1).Length == 0 ? (FetchDirection.Range, 1) : ReadDirection(reader);
        _ = reader.TryRead("from") || reader.TryRead("in");
        string name = reader.ReadFoldedName();
        reader.ExpectEnd();
        bool isCurrentRow = direction == FetchDirection.Range && count == 0;
        return new(name, isCurrentRow ? FetchDirection.Relative : direction, count, isMove);
    }

    private static (FetchDirection Direction, long Count) ReadDirection(SqlReader reader)
    {
        if (reader.Next.Word is not ("next" or "prior" or "first" or "last" or "absolute" or "relative" or "forward"
            or "backward"))
        {
            return (FetchDirection.Range, ReadRange(reader));
        }

        return reader.Read().Word switch
        {
            "next" => (FetchDirection.Range, 1),
            "prior" => (FetchDirection.Range, -1),
            "first" => (FetchDirection.Absolute, 1),
            "last" => (FetchDirection.Absolute, -1),
            "absolute" => (FetchDirection.Absolute, ReadNumber(reader)),
            "relative" => (FetchDirection.Relative, ReadNumber(reader)),
            "forward" => (FetchDirection.Range, ReadRange(reader)),
            _ => (FetchDirection.Range, -ReadRange(reader)),
        };
    }

    private static long ReadRange(SqlReader reader)
    {
        if (reader.TryRead("all"))
        {
            return AllRows;
        }

        return reader.Next.IsName ? 1 : ReadNumber(reader);
    }

    private static long ReadNumber(SqlReader reader)
    {
        int sign = !reader.TryRead("+") && reader.TryRead("-") ? -1 : 1;
        reader.Demand(
            long.TryParse(reader.Next.Text, NumberStyles.None, CultureInfo.InvariantCulture, out long number));
        reader.Read();
        return sign * Math.Min(number, AllRows);
    }

    private static CursorCommand.Close ReadClose(SqlReader reader)
    {
        string? name = reader.TryRead("all") ? null : reader.ReadFoldedName();
        reader.ExpectEnd();
        return new(name);
    }
}
