using Cairn.Tables.Catalog;

namespace Cairn.Tables.Syntax;

/// <summary>Parses the forms of ALTER and DROP that become a <see cref="CompoundCommand"/>.</summary>
internal static class CompoundParser
{
    /// <summary>Each name is looked up before anything is dropped.</summary>
    private const int MaxNames = 1_000;

    /// <summary>Starts after ALTER.</summary>
    /// <param name="reader">The statement.</param>
    /// <param name="readChange">Reads what follows the name.</param>
    public static Command ReadAlter(SqlReader reader, Func<SqlReader, TableName, Command> readChange)
    {
        reader.Refuse("ALTER", "Move each table with ALTER TABLE ... SET SCHEMA.", "schema", "table all in tablespace");
        bool isOfView = reader.TryRead("view");
        if (isOfView)
        {
            reader.Usage = "ALTER VIEW [IF EXISTS] view {RENAME TO name | SET SCHEMA name}";
        }
        else
        {
            reader.Expect("table");
        }

        bool ifExists = reader.TryRead("if exists");
        TableName name = ChangeParser.ReadTarget(reader);
        if (isOfView && !reader.IsAt("rename to", "set schema"))
        {
            reader.Refuse(
                "ALTER VIEW ...", "Use CREATE OR REPLACE VIEW.",
                "alter column", "alter", "owner to", "rename column", "rename", "reset", "set");
            throw reader.Unexpected();
        }

        Command alter = readChange(reader, name);
        UnsupportedClauses.RefuseActionEnding(reader);
        if (isOfView)
        {
            alter = new CompoundCommand.AlterView((Command.RenameTable)alter);
        }

        return ifExists ? new CompoundCommand.AlterIfExists(name, alter) : alter;
    }

    /// <summary>Starts at the first name of a DROP.</summary>
    public static Command ReadDrops(SqlReader reader, Func<SqlReader, Command> readDrop)
    {
        List<Command> drops = [.. reader.ReadList(readDrop).Distinct()];
        if (drops.Count > MaxNames)
        {
            throw TableException.LimitExceeded(
                $"A DROP can have at most {MaxNames} names. Split it into several statements.");
        }

        bool restricts = reader.TryRead("restrict");
        bool cascades = !restricts && reader.TryRead("cascade");
        return drops is [var only] && !cascades && !restricts
            ? only
            : new CompoundCommand.DropList(drops, cascades) { Restricts = restricts };
    }
}
