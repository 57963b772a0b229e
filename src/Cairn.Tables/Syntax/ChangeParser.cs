using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;

namespace Cairn.Tables.Syntax;

/// <summary>Parses the statements that change rows. Each public method starts after the statement's first word.</summary>
internal static class ChangeParser
{
    private const string Returning = "returning";

    // The SELECT of a MERGE repeats the alias for every column in every clause.
    private const int MaxAliasLength = 128;

    public static Command ReadInsert(SqlReader reader)
    {
        reader.Usage = "INSERT INTO table [(column, ...)] {VALUES (value, ...), ... | query | DEFAULT VALUES} "
            + "[ON CONFLICT [(key)] {DO NOTHING | DO UPDATE SET column = value, ... [WHERE condition]}] "
            + "[RETURNING value, ...]";
        reader.Expect("into");
        TableName table = reader.ReadTableName();
        string? alias = reader.IsAt("as") ? ReadAlias(reader) : null;
        bool hasColumns = reader.IsAtGroup && !IsAtQuery(reader.Open(reader.Peek()[1..^1]));
        Command.Insert insert = new(table, hasColumns ? reader.ReadGroup(item => item.ReadColumnName()) : null) { Alias = alias };
        if (!hasColumns && reader.TryRead("default values"))
        {
            insert = insert with { Columns = [], Rows = [["default"]] };
        }
        else if (reader.TryRead("values"))
        {
            insert = insert with { Rows = reader.ReadList(ReadValues) };
        }
        else
        {
            insert = insert with { Query = IsAtQuery(reader) ? reader.ReadUntil("on conflict", Returning) : throw reader.Unexpected() };
        }

        if (reader.TryRead("on conflict"))
        {
            List<string>? key = reader.IsAtGroup ? reader.ReadGroup(item => item.ReadColumnName()) : null;
            insert = insert with { ConflictColumns = key, OnConflict = ReadOnConflict(reader) };
        }

        return insert with { Returning = ReadReturning(reader) };
    }

    public static Command ReadUpdate(SqlReader reader)
    {
        reader.Usage = "UPDATE table SET column = value, ... [WHERE condition] [RETURNING value, ...]";
        TableName table = reader.ReadTableName();
        string? alias = ReadAlias(reader, "set");
        (string[] columns, string[] values) = ReadAssignments(reader);
        return new Command.Update(
            table, columns, values, ReadWhere(reader)) { Alias = alias, Returning = ReadReturning(reader) };
    }

    public static Command ReadDelete(SqlReader reader)
    {
        reader.Usage = "DELETE FROM table [WHERE condition] [RETURNING value, ...]";
        reader.Expect("from");
        TableName table = reader.ReadTableName();
        string? alias = ReadAlias(reader, "where", "using", Returning);
        return new Command.Delete(table, ReadWhere(reader)) { Alias = alias, Returning = ReadReturning(reader) };
    }

    public static Command ReadTruncate(SqlReader reader)
    {
        reader.Usage = "TRUNCATE [TABLE] table [{RESTART | CONTINUE} IDENTITY] [CASCADE | RESTRICT]";
        reader.TryRead("table");
        TableName table = reader.ReadTableName();

        // These options concern sequences and foreign keys, which no table has.
        _ = reader.TryRead("restart identity") || reader.TryRead("continue identity");
        CompoundParser.ReadCascade(reader);
        return new Command.Delete(table, null);
    }

    public static Command ReadMerge(SqlReader reader)
    {
        reader.Usage = "MERGE INTO table USING {table | 's3://...' alias | (query) alias} ON condition, followed by clauses of the form "
            + "WHEN [NOT] MATCHED [BY SOURCE] [AND condition] THEN "
            + "{UPDATE SET column = value, ... | DELETE | INSERT [(column, ...)] VALUES (value, ...) | DO NOTHING}";
        reader.Expect("into");
        TableName table = reader.ReadTableName();
        string? alias = ReadAlias(reader, "using");
        reader.Expect("using");
        string source = reader.ReadUntil("on"), sourceAlias = ReadSourceAlias(reader.Open(source));
        reader.Expect("on");
        string condition = reader.ReadUntil("when");
        List<MergeClause> clauses = [];
        do
        {
            clauses.Add(ReadClause(reader));
        }
        while (!reader.IsAtEnd);

        return new Command.Merge(table, $"FROM {source}", sourceAlias, condition, clauses) { Alias = alias };
    }

    private static MergeClause ReadClause(SqlReader reader)
    {
        reader.Expect("when");
        MergeMatch match = MergeMatch.Matched;
        if (reader.TryRead("not matched by source"))
        {
            match = MergeMatch.NotMatchedBySource;
        }
        else if (reader.TryRead("not matched by target") || reader.TryRead("not matched"))
        {
            match = MergeMatch.NotMatchedByTarget;
        }
        else
        {
            reader.Expect("matched");
        }

        MergeClause clause = new(match, reader.TryRead("and") ? reader.ReadUntil("then") : null, null);
        reader.Expect("then");
        if (reader.TryRead("do nothing"))
        {
            return clause;
        }

        if (match == MergeMatch.NotMatchedByTarget)
        {
            reader.Expect("insert");
            List<string>? listed = reader.IsAtGroup ? reader.ReadGroup(item => item.ReadColumnName()) : null;
            reader.Expect("values");
            return clause with { Action = ChangeKind.Insert, Columns = listed, Values = ReadValues(reader) };
        }

        if (reader.TryRead("delete"))
        {
            return clause with { Action = ChangeKind.Delete };
        }

        reader.Expect("update");
        (string[] columns, string[] values) = ReadAssignments(reader);
        return clause with { Action = ChangeKind.Update, Columns = columns, Values = values };
    }

    private static MergeClause ReadOnConflict(SqlReader reader)
    {
        if (reader.TryRead("do nothing"))
        {
            return new MergeClause(MergeMatch.Matched, null, null);
        }

        reader.Expect("do update");
        (string[] columns, string[] values) = ReadAssignments(reader);
        return new MergeClause(MergeMatch.Matched, ReadWhere(reader), ChangeKind.Update) { Columns = columns, Values = values };
    }

    /// <summary>Reads a table, an address, a table function or a subquery, and returns the name that its rows have.</summary>
    private static string ReadSourceAlias(SqlReader source)
    {
        string? name = null;
        if (source.Peek() is ['\'', ..])
        {
            source.ReadWord();
        }
        else if (!source.IsAtGroup)
        {
            name = source.ReadName();
            name = source.TryRead(".") ? source.ReadName() : name;
        }

        SkipGroup();
        name = source.TryRead("as") || source.IsAtName ? source.ReadName() : name;
        SkipGroup();
        source.ExpectEnd();
        return name ?? throw source.Unexpected();

        void SkipGroup()
        {
            if (source.IsAtGroup)
            {
                source.ReadWord();
            }
        }
    }

    private static (string[] Columns, string[] Values) ReadAssignments(SqlReader reader)
    {
        reader.Expect("set");
        List<(string Column, string Value)> assignments = reader.ReadList(item =>
        {
            string column = item.ReadColumnName();
            item.Expect("=");
            return (column, item.ReadUntil(",", "where", "when", Returning));
        });
        return ([.. assignments.Select(pair => pair.Column)], [.. assignments.Select(pair => pair.Value)]);
    }

    private static List<string> ReadValues(SqlReader reader) => reader.ReadGroup(item => item.ReadUntil(","));

    private static string? ReadWhere(SqlReader reader) => reader.TryRead("where") ? reader.ReadUntil(Returning) : null;

    private static string? ReadReturning(SqlReader reader) => reader.TryRead(Returning) ? reader.ReadUntil() : null;

    /// <summary>Keeps the alias as it was written, so that DuckDB rejects a keyword, as in DELETE FROM t LIMIT.</summary>
    private static string? ReadAlias(SqlReader reader, params string[] following)
    {
        if (!reader.TryRead("as") && (!reader.IsAtName || reader.IsAt(following)))
        {
            return null;
        }

        string alias = reader.IsAtName ? reader.ReadWord() : throw reader.Unexpected();
        return alias.Length <= MaxAliasLength
            ? alias
            : throw TableException.Invalid($"An alias can have at most {MaxAliasLength} characters.");
    }

    private static bool IsAtQuery(SqlReader reader) =>
        reader.IsAtGroup || reader.IsAt("select", "from", "with", "table") || (reader.IsAt("values") && reader.Peek(1) is ['(', ..]);
}
