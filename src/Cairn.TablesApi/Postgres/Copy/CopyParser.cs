using System.Text;
using Cairn.Tables;
using Cairn.TablesApi.Postgres.Catalog;
using Cairn.TablesApi.Postgres.Sessions;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>Parses COPY with its current list of options, and with the keywords of PostgreSQL 8.</summary>
internal static class CopyParser
{
    private const string Usage =
        "COPY table [(columns)] FROM STDIN [(options)], or COPY {table [(columns)] | (query)} TO STDOUT [(options)]";

    /// <summary>
    /// Returns null for any other statement, and for a COPY to an object, which every interface can run.
    /// </summary>
    public static CopyCommand? Parse(List<SqlNode> nodes)
    {
        if (nodes is not [{ Word: "copy" }, ..])
        {
            return null;
        }

        PortCommandReader reader = new(nodes[1..], Usage);
        Dictionary<string, CopyOption> options = [];
        if (reader.TryRead("binary"))
        {
            options["format"] = new() { Text = "binary" };
        }

        string? query = reader.Peek().Text == "(" ? reader.Open().ReadRest() : null;
        string table = query is null ? ReadTable(reader) : "";
        string? columns = query is null && reader.Peek().Text == "(" ? ReadColumns(reader) : null;
        bool isInput = query is null && reader.TryRead("from");
        reader.Demand(isInput || reader.TryRead("to"));
        if (!isInput && reader.Peek().Text.StartsWith("'s3://", StringComparison.Ordinal))
        {
            return null;
        }

        if (reader.Peek() is { Word: "program" } or { IsString: true } or { Text: ['$', .., '$'] })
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

    private static string ReadTable(PortCommandReader reader)
    {
        List<string> parts = [];
        do
        {
            parts.Add(reader.Peek().Text);
            reader.ReadName();
        }
        while (reader.TryRead("."));
        return string.Join('.', parts);
    }

    private static string ReadColumns(PortCommandReader reader)
    {
        string text = string.Concat(reader.Peek().Children);
        PortCommandReader list = reader.Open();
        List<string> names = list.ReadNames();
        list.ExpectEnd();
        if (names.Distinct().Count() < names.Count)
        {
            throw TableException.Invalid(
                SqlCondition.DuplicateColumn, "A column is listed more than once. Remove one of them.");
        }

        return text;
    }

    private static void ReadOptions(PortCommandReader reader, Dictionary<string, CopyOption> options)
    {
        if (reader.TryRead("using", "delimiters") || reader.TryRead("delimiters"))
        {
            options["delimiter"] = ReadString(reader);
        }

        reader.TryRead("with");
        if (reader.Peek().Text == "(")
        {
            PortCommandReader list = reader.Open();
            do
            {
                Add(options, (list.ReadName(), ReadArgument(list)));
            }
            while (list.TryRead(","));
            list.ExpectEnd();
        }
        else
        {
            while (!reader.IsAtEnd && reader.Peek().Word != "where")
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

    private static CopyOption ReadArgument(PortCommandReader reader)
    {
        switch (reader.Peek())
        {
            case { Text: "" or "," }:
                return new();
            case { Text: "*" }:
                return ReadColumnOption(reader);
            case { Text: "(" }:
                // asyncpg writes the names as strings.
                PortCommandReader list = reader.Open();
                List<string> names = [];
                do
                {
                    names.Add(list.Peek().IsName ? list.ReadName() : ReadString(list).Text!);
                }
                while (list.TryRead(","));
                list.ExpectEnd();
                return new() { Columns = names };
            case { IsName: true }:
                return new() { Text = reader.ReadName() };
            case { Text: [>= '0' and <= '9', ..] }:
                return new() { Text = reader.Read().Text };
            default:
                return ReadString(reader);
        }
    }

    private static (string Name, CopyOption Argument) ReadKeywordOption(PortCommandReader reader)
    {
        if (reader.TryRead("force", "quote"))
        {
            return (CopyOptions.ForceQuote, ReadColumnOption(reader));
        }

        if (reader.TryRead("force", "not", "null"))
        {
            return (CopyOptions.ForceNotNull, ReadColumnOption(reader));
        }

        if (reader.TryRead("force", "null"))
        {
            return (CopyOptions.ForceNull, ReadColumnOption(reader));
        }

        string word = reader.Peek().Word;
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

    private static CopyOption ReadColumnOption(PortCommandReader reader) =>
        new() { Columns = reader.TryRead("*") ? [] : reader.ReadNames() };

    private static CopyOption ReadString(PortCommandReader reader)
    {
        string token = reader.Peek().Text;
        int tagLength = token is ['$', _, ..] ? token.IndexOf('$', 1) + 1 : 0;
        string? text = token switch
        {
            ['\'', .. var inner, '\''] => inner.Replace("''", "'"),
            ['e' or 'E', '\'', .. var inner, '\''] => Unescape(inner),
            _ when tagLength > 0 && token.Length >= 2 * tagLength => token[tagLength..^tagLength],
            _ => null,
        };
        reader.Demand(text is not null);
        reader.Read();
        return new() { Text = text };
    }

    /// <summary>A string such as E'\t' has the escapes of the text format, except for three.</summary>
    private static string Unescape(string inner)
    {
        if (inner.Replace(@"\\", "") is var rest
            && (rest.Contains(@"\v") || rest.Contains(@"\u", StringComparison.OrdinalIgnoreCase)))
        {
            throw TableException.NotSupported(
                @"The options of COPY support neither \v nor \u. Write the character itself.");
        }

        byte[] bytes = Encoding.UTF8.GetBytes(inner.Replace("''", "'"));
        return new FieldReader(bytes.AsMemory(0, TextDecoder.Unescape(bytes))).RestAsText();
    }
}
