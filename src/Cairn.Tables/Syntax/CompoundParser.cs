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
        TableName name = reader.ReadTableName();
        if (isOfView && !reader.IsAt("rename to", "set schema"))
        {
            throw reader.Unexpected();
        }

        Command alter = readChange(reader, name);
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

        bool cascades = ReadCascade(reader);
        return drops is [var only] && !cascades ? only : new CompoundCommand.DropList(drops, cascades);
    }

    /// <summary>Reads CASCADE or RESTRICT, if one of them follows.</summary>
    public static bool ReadCascade(SqlReader reader) => !reader.TryRead("restrict") && reader.TryRead("cascade");
}
