namespace Cairn.Tables.Syntax;

/// <summary>Parses the other tables that an UPDATE, a DELETE or a MERGE reads.</summary>
internal static class SourceParser
{
    /// <summary>The list is copied into a SELECT, so it must not bring further clauses of a SELECT with it.</summary>
    private static readonly string[] EndsOfList =
    [
        "where", "returning", "select", "group", "having", "window", "qualify", "order", "limit", "offset", "fetch",
        "for", "union", "except", "intersect",
    ];

    private static readonly string[] AfterSource =
        ["on", "using", "join", "inner", "left", "right", "full", "cross", "natural", "tablesample"];

    /// <summary>Returns the text of the tables and joins after the keyword, or null if it does not follow.</summary>
    public static string? ReadList(SqlReader reader, string keyword) =>
        reader.TryRead(keyword) ? reader.ReadUntil(EndsOfList) : null;

    /// <summary>Returns the names that the sources of a list have, in their order.</summary>
    /// <param name="list">The result of <see cref="ReadList"/>.</param>
    /// <param name="sharesColumns">Whether a join has USING or NATURAL, which makes one column out of two.</param>
    public static List<string?> ListAliases(string list, out bool sharesColumns)
    {
        SqlReader reader = new(list) { Usage = "a list of tables, subqueries and joins" };
        List<string?> aliases = [ReadAlias(reader)];
        sharesColumns = false;
        while (!reader.IsAtEnd)
        {
            sharesColumns |= reader.IsAt("using", "natural");
            if (reader.Peek(-1) != "." && (reader.TryRead(",") || reader.TryRead("join")))
            {
                aliases.Add(ReadAlias(reader));
            }
            else
            {
                reader.ReadWord();
            }
        }

        return aliases;
    }

    /// <summary>Reads a table, an address, a table function or a subquery.</summary>
    /// <returns>The name that its rows have, if any.</returns>
    public static string? ReadAlias(SqlReader source)
    {
        string? name = null;
        _ = source.TryRead("lateral") || source.TryRead("only");
        if (source.Peek() is ['\'', ..])
        {
            source.ReadWord();
        }
        else if (!source.IsAtGroup)
        {
            name = source.ReadName();
            name = source.TryRead(".") ? source.ReadName() : name;
        }

        SkipGroup(source);
        source.TryRead("with ordinality");
        name = source.TryRead("as") || (source.IsAtName && !source.IsAt(AfterSource)) ? source.ReadName() : name;
        SkipGroup(source);
        return name;
    }

    private static void SkipGroup(SqlReader source)
    {
        if (source.IsAtGroup)
        {
            source.ReadWord();
        }
    }
}
