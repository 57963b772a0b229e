using System.Globalization;
using Cairn.Tables.Catalog;

namespace Cairn.Tables.Syntax;

/// <summary>Parses CREATE, ALTER and DROP. Each public method starts after the statement's first word.</summary>
internal static class DefinitionParser
{
    public static Command ReadCreate(SqlReader reader)
    {
        if (reader.TryRead("table"))
        {
            return ReadCreateTable(reader);
        }

        if (reader.TryRead("schema"))
        {
            return ReadCreateSchema(reader);
        }

        if (reader.IsAt("index", "unique index"))
        {
            return ReadCreateIndex(reader);
        }

        reader.Usage = "CREATE TABLE, CREATE SCHEMA or CREATE [OR REPLACE] VIEW";
        bool replaces = reader.TryRead("or replace");
        reader.Refuse("CREATE", "Use WITH RECURSIVE in the query of a view.", "recursive view");
        reader.Refuse("CREATE", "Omit this word.", "unlogged", "temporary", "temp");
        reader.Expect("view");
        reader.Usage = "CREATE {OR REPLACE VIEW | VIEW [IF NOT EXISTS]} name [(column, ...)] AS query";
        bool ifNotExists = !replaces && reader.TryRead("if not exists");
        TableName name = reader.ReadTableName();
        List<string>? columns = reader.IsAtGroup ? reader.ReadGroup(item => item.ReadName()) : null;
        reader.Refuse("CREATE VIEW ...", "Omit the options.", "with");
        reader.Expect("as");
        string[] checks = ["with check option", "with cascaded check option", "with local check option"];
        string query = reader.ReadUntil(checks);
        reader.Refuse("CREATE VIEW ...", "Omit it, because a view is read-only.", checks);
        return new Command.CreateView(name, ifNotExists, replaces, columns, query);
    }

    public static Command ReadAlter(SqlReader reader)
    {
        reader.Usage = "ALTER TABLE [IF EXISTS] table {ADD COLUMN name type | DROP COLUMN name | RENAME COLUMN name TO name | "
            + "ALTER COLUMN name {TYPE type | DROP NOT NULL | SET DEFAULT value | DROP DEFAULT} | "
            + "RENAME TO name | SET SCHEMA name | SET (option = value, ...) | "
            + "CREATE {BRANCH | TAG} name [AS OF VERSION id] | DROP {BRANCH | TAG} name | {ENABLE | DISABLE} MAINTENANCE | PURGE}";
        return CompoundParser.ReadAlter(reader, ReadTableChange);
    }

    private static Command ReadTableChange(SqlReader reader, TableName name)
    {
        if (reader.TryRead("rename to"))
        {
            return new Command.RenameTable(name, TableName.Of(name.Namespace, reader.ReadName()));
        }

        if (reader.TryRead("set schema"))
        {
            return new Command.RenameTable(name, TableName.Of(reader.ReadName(), name.Table));
        }

        if (HistoryParser.TryRead(reader, name) is { } history)
        {
            return history;
        }

        UnsupportedClauses.RefuseAction(reader);
        return reader.TryRead("set")
            ? new Command.AlterSettings(name, ReadOptions(reader))
            : new Command.AlterColumns(name, reader.ReadList(ColumnParser.ReadChange));
    }

    public static Command ReadDrop(SqlReader reader)
    {
        reader.Usage = "DROP {TABLE | VIEW | SCHEMA} [IF EXISTS] name, ... [CASCADE | RESTRICT]";
        string kind = reader.IsAt("table", "view", "schema") ? reader.ReadWord().ToLowerInvariant() : throw reader.Unexpected();
        bool ifExists = reader.TryRead("if exists");
        return CompoundParser.ReadDrops(reader, _ => kind switch
        {
            "table" => new Command.DropTable(reader.ReadTableName(), ifExists),
            "view" => new Command.DropView(reader.ReadTableName(), ifExists),
            _ => new Command.DropSchema(TableName.CheckNamespace(reader.ReadName()), ifExists),
        });
    }

    private static Command.CreateSchema ReadCreateSchema(SqlReader reader)
    {
        reader.Usage = "CREATE SCHEMA [IF NOT EXISTS] name";
        bool ifNotExists = reader.TryRead("if not exists");
        string name = reader.IsAt("authorization") && reader.Peek(1).Length > 0 ? "" : reader.ReadName();
        reader.Refuse("CREATE SCHEMA ...", "End the statement after the name.", "authorization", "create", "grant");
        return new Command.CreateSchema(TableName.CheckNamespace(name), ifNotExists);
    }

    private static Command.CreateIndex ReadCreateIndex(SqlReader reader)
    {
        reader.Usage = "CREATE INDEX [IF NOT EXISTS] [name] ON table [USING method] (column, ...)";
        if (!reader.TryRead("index"))
        {
            throw TableException.NotSupported(
                "A unique index is not supported. Declare a primary key in CREATE TABLE instead.");
        }

        reader.TryRead("concurrently");
        reader.TryRead("if not exists");
        if (!reader.IsAt("on"))
        {
            reader.ReadName();
        }

        reader.Expect("on");
        TableName table = ChangeParser.ReadTarget(reader);
        if (reader.TryRead("using"))
        {
            reader.ReadName();
        }

        reader.ReadGroup(item => item.ReadUntil(","));
        reader.Refuse("CREATE INDEX ...", Refusals.Omit, "include", "nulls", "with", "tablespace", "where");
        return new Command.CreateIndex(table);
    }

    private static Command.CreateTable ReadCreateTable(SqlReader reader)
    {
        reader.Usage = "CREATE TABLE [IF NOT EXISTS] name (column type [NOT NULL] [DEFAULT value] [PRIMARY KEY], ...) "
            + "[WITH (option = value, ...)], "
            + "or CREATE TABLE [IF NOT EXISTS] name [WITH (option = value, ...)] AS query";
        bool ifNotExists = reader.TryRead("if not exists");
        TableName name = reader.ReadTableName();
        if (reader.IsAtGroup && reader.Fork().OpenGroup().Peek(1) is "" or ",")
        {
            throw Refusals.Of(
                "CREATE TABLE without columns, or with columns that have no types,",
                "Declare the types, or name the columns in the query of CREATE TABLE AS.");
        }

        List<string> key = [];
        List<ColumnDefinition?>? elements =
            reader.IsAtGroup ? reader.ReadGroup(item => ColumnParser.ReadElement(item, key)) : null;
        TableSettings settings = reader.TryRead("with") ? ReadOptions(reader)(new TableSettings()) : new TableSettings();
        UnsupportedClauses.RefuseTableClause(reader);
        if (elements is null)
        {
            reader.Expect("as");
            return new Command.CreateTable(name, ifNotExists, [], settings, ReadTableQuery(reader));
        }

        return new Command.CreateTable(
            name, ifNotExists, [.. elements.OfType<ColumnDefinition>()], settings, null) { Key = key };
    }

    private static string ReadTableQuery(SqlReader reader)
    {
        reader.Refuse("CREATE TABLE AS", "Write the query itself.", "execute");

        // The query can begin with a WITH clause whose name is "data".
        string start = reader.TryRead("with") ? "WITH " : "";
        string query = start + reader.ReadUntil("with data", "with no data");
        reader.Refuse("CREATE TABLE AS ...", "Add LIMIT 0 to the query.", "with no data");
        reader.TryRead("with data");
        return query;
    }

    private static Func<TableSettings, TableSettings> ReadOptions(SqlReader reader)
    {
        List<Func<TableSettings, TableSettings>> options = reader.ReadGroup(ReadOption);
        return settings => options.Aggregate(settings, (before, option) => option(before));
    }

    private static Func<TableSettings, TableSettings> ReadOption(SqlReader reader)
    {
        string name = reader.ReadName().ToLowerInvariant();
        string value = reader.TryRead("=") ? reader.ReadUntil(",") : "";
        return name switch
        {
            "retention_days" when int.TryParse(value, CultureInfo.InvariantCulture, out int days) =>
                settings => settings with { RetentionDays = days },
            "retention_column" when value is ['\'', .. var column, '\''] =>
                settings => settings with { RetentionColumn = column.Replace("''", "'", StringComparison.Ordinal) },
            "unique_id" when bool.TryParse(value, out bool isUnique) => settings => settings with { HasUniqueIds = isUnique },
            "reject_misfits" when bool.TryParse(value, out bool rejects) => settings => settings with { RejectsMisfits = rejects },
            "auto_columns" when int.TryParse(value, CultureInfo.InvariantCulture, out int count) =>
                settings => settings with { AutoColumns = count },
            "sort_by" when value is ['\'', .. var list, '\''] => settings => settings with
            {
                SortBy = list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries),
            },
            _ => throw TableException.NotSupported(
                $"The option {name} is unknown or has an invalid value. The options have these forms: "
                + "retention_days = 30, retention_column = 'created', sort_by = 'city, name', unique_id = true, "
                + "reject_misfits = true, auto_columns = 100."),
        };
    }
}
