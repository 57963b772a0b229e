using System.Globalization;
using Cairn.Tables.Catalog;

namespace Cairn.Tables.Syntax;

/// <summary>Reads the clauses of ALTER TABLE for branches, tags, maintenance and purges.</summary>
internal static class HistoryParser
{
    public static Command.AlterHistory? TryRead(SqlReader reader, TableName table)
    {
        if (reader.TryRead("purge"))
        {
            return new Command.PurgeTable(table);
        }

        bool enables = reader.TryRead("enable maintenance");
        if (enables || reader.TryRead("disable maintenance"))
        {
            return new Command.SetMaintenance(table, enables);
        }

        // Without a further name, DROP TAG drops the column "tag".
        bool drops = reader.IsAt("drop branch", "drop tag") && reader.Peek(2) is not ("" or ",");
        if (!drops && !reader.IsAt("create branch", "create tag"))
        {
            return null;
        }

        reader.ReadWord();
        string kind = reader.ReadWord().ToLowerInvariant(), name = reader.ReadName();
        if (drops)
        {
            return new Command.DropRef(table, kind, name);
        }

        return new Command.CreateRef(table, kind, name, reader.TryRead("as of version") ? ReadSnapshotId(reader) : null);
    }

    private static long ReadSnapshotId(SqlReader reader) => long.TryParse(reader.ReadUntil(), CultureInfo.InvariantCulture, out long id)
        ? id
        : throw TableException.Invalid(
            SqlCondition.SyntaxError,
            "AS OF VERSION must be followed by a snapshot ID.");
}
