using Cairn.Tables;
using Cairn.Tables.Parsing;
using Cairn.Tables.Syntax;

namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>Parses COPY with its current list of options, and with the keywords of PostgreSQL 8.</summary>
internal static class CopyParser
{
    private const string Usage =
        "COPY table [(columns)] FROM STDIN [(options)], or COPY {table [(columns)] | (query)} TO STDOUT [(options)]";

    /// <summary>
    /// Returns null for any other statement, and for a COPY to an object, which every interface can run.
    /// </summary>
    public static CopyCommand? Parse(ParsedSql sql)
    {
        if (sql.Nodes is not [{ Word: "copy" }, ..])
        {
            return null;
        }

        SqlReader reader = new(sql) { Usage = Usage };
        reader.Expect("copy");
        Dictionary<string, CopyOption> options = [];
        if (reader.TryRead("binary"))
        {
            options["format"] = new() { Text = "binary" };
        }

        string? query = reader.Next.Text == "(" ? reader.OpenGroup().ReadUntil() : null;
        string table = query is null ? ReadTable(reader) : "";
        string? columns = query is null && reader.Next.Text == "(" ? ReadColumns(reader) : null;
        bool isInput = query is null && reader.TryRead("from");
        reader.Demand(isInput || reader.TryRead("to"));
        if (!isInput && reader.Next.Text.StartsWith("'s3://", StringComparison.Ordinal))
        {
            return null;
        }

        if (reader.Next is { Word: "program" } or { IsString: true })
        {
            throw TableException.NotSupported("COPY cannot use files or programs of the server. Use STDIN, STDOUT, "
                + @"psql's \copy or TO 's3://bucket/key'. To read an object, use INSERT with a query.");
        }

        // PostgreSQL accepts both words in both directions.
        reader.Demand(reader.TryRead("stdin") || reader.TryRead("stdout"));
        ReadOptions(reader, options);
        if (isInput)
        {
            return new CopyCommand.FromClient(table, columns is null ? "" : $"({columns})", new(options, isInput));
        }

        query ??= $"SELECT {columns ?? "*"} FROM {table}";
        return new CopyCommand.ToClient(new(options, isInput)) { Query = query };
    }

    private static string ReadTable(SqlReader reader)
    {
        List<string> parts = [];
        do
        {
            parts.Add(reader.Next.Text);
            reader.ReadFoldedName();
        }
        while (reader.TryRead("."));
        return string.Join('.', parts);
    }

    private static string ReadColumns(SqlReader reader)
    {
        string text = string.Concat(reader.Next.Children);
        SqlReader list = reader.OpenGroup();
        List<string> names = list.ReadList(item => item.ReadFoldedName());
        list.ExpectEnd();
        if (names.Distinct().Count() < names.Count)
        {
            throw TableException.Invalid(
                SqlCondition.DuplicateColumn, "A column is listed more than once. Remove one of them.");
        }

        return text;
    }

    private static void ReadOptions(SqlReader reader, Dictionary<string, CopyOption> options)
    {
        if (reader.TryRead("using delimiters") || reader.TryRead("delimiters"))
        {
            options["delimiter"] = ReadString(reader);
        }

        reader.TryRead("with");
        if (reader.Next.Text == "(")
        {
            SqlReader list = reader.OpenGroup();
            do
            {
                Add(options, (list.ReadFoldedName(), ReadArgument(list)));
            }
            while (list.TryRead(","));
            list.ExpectEnd();
        }
        else
        {
            while (!reader.IsAtEnd && reader.Next.Word != "where")
            {
                Add(options, ReadKeywordOption(reader));
            }
        }

        if (reader.TryRead("where"))
        {
            throw TableException.NotSupported("COPY does not support WHERE. Filter the rows before you send them.");
        }

        reader.ExpectEnd();
    }

    private static void Add(Dictionary<string, CopyOption> options, (string Name, CopyOption Argument) option)
    {
        if (!options.TryAdd(option.Name, option.Argument))
        {
            throw CopyErrors.Syntax($"The option {option.Name.ToUpperInvariant()} is given twice. Remove one of them.");
        }
    }

    private static CopyOption ReadArgument(SqlReader reader)
    {
        switch (reader.Next)
        {
            case { Text: "" or "," }:
                return new();
            case { Text: "*" }:
                return ReadColumnOption(reader);
            case { Text: "(" }:
                // asyncpg writes the names as strings.
                SqlReader list = reader.OpenGroup();
                List<string> names = [];
                do
                {
                    names.Add(list.Next.IsName ? list.ReadFoldedName() : ReadString(list).Text!);
                }
                while (list.TryRead(","));
                list.ExpectEnd();
                return new() { Columns = names };
            case { IsName: true }:
                return new() { Text = reader.ReadFoldedName() };
            case { Text: [>= '0' and <= '9', ..] }:
                return new() { Text = reader.Read().Text };
            default:
                return ReadString(reader);
        }
    }

    private static (string Name, CopyOption Argument) ReadKeywordOption(SqlReader reader)
    {
        if (reader.TryRead("force quote"))
        {
            return (CopyOptions.ForceQuote, ReadColumnOption(reader));
        }

        if (reader.TryRead("force not null"))
        {
            return (CopyOptions.ForceNotNull, ReadColumnOption(reader));
        }

        if (reader.TryRead("force null"))
        {
            return (CopyOptions.ForceNull, ReadColumnOption(reader));
        }

        string word = reader.Next.Word;
        reader.Demand(word is "binary" or "csv" or "header" or "freeze" or "delimiter" or "null" or "quote" or "escape"
            or "encoding");
        reader.Read();
        switch (word)
        {
            case "binary" or "csv":
                return ("format", new() { Text = word });
            case "header" or "freeze":
                return (word, new());
            default:
                reader.TryRead("as");
                return (word, ReadString(reader));
        }
    }

    private static CopyOption ReadColumnOption(SqlReader reader) =>
        new() { Columns = reader.TryRead("*") ? [] : reader.ReadList(item => item.ReadFoldedName()) };

    private static CopyOption ReadString(SqlReader reader)
    {
        reader.Demand(reader.Next is { IsString: true, Word: not ['b' or 'x', ..] });
        return new() { Text = reader.Read().Value };
    }
}
