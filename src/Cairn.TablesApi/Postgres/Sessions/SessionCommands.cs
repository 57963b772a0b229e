using Cairn.Tables.Parsing;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>Runs the statements that change the session instead of tables, such as BEGIN and SET.</summary>
internal static class SessionCommands
{
    public static bool IsCommand(string firstWord) => firstWord is "begin" or "start" or "commit" or "end" or "rollback" or "abort"
        or "savepoint" or "release" or "set" or "reset" or "discard" or "deallocate" or "unlisten";

    /// <param name="sql">The statement.</param>
    /// <param name="session">Its session.</param>
    /// <param name="flush">
    /// Writes the buffered rows, or discards them if the argument says that they are rolled back.
    /// </param>
    /// <param name="commit">Commits the transaction.</param>
    /// <returns>The command tag.</returns>
    public static async Task<string> RunAsync(
        ParsedSql sql, SessionState session, Func<bool, Task> flush, Func<Task> commit)
    {
        List<SqlNode> nodes = sql.Nodes;
        string[] words = WordsOf(nodes);
        TransactionState transaction = session.Transaction;
        if (words is [not "set", "work" or "transaction", ..])
        {
            words = [words[0], .. words[2..]];
        }

        switch (words)
        {
            case ["commit" or "end"] when !transaction.IsFailed:
                await commit();
                return "COMMIT";
            case ["commit" or "end" or "rollback" or "abort"]:
                await flush(true);
                if (!await transaction.TryRollBackAsync())
                {
                    throw TransactionState.NotUndone();
                }

                return "ROLLBACK";
            case ["rollback", "to", _] or ["rollback", "to", "savepoint", _]:
                await flush(true);
                transaction.RollBackTo(words[^1]);
                return "ROLLBACK";
        }

        transaction.DemandUsable();
        await flush(false);
        return Run(nodes, words, session);
    }

    private static string Run(List<SqlNode> nodes, string[] words, SessionState session)
    {
        TransactionState transaction = session.Transaction;
        if (SettingCommands.TryRun(nodes, session) is { } tag)
        {
            return tag;
        }

        switch (words)
        {
            case ["begin" or "start", .. var modes]:
                SetModes(modes, "", session);
                transaction.Begin();
                return words[0] == "start" ? "START TRANSACTION" : "BEGIN";
            case ["savepoint", var name]:
                transaction.Save(name);
                return "SAVEPOINT";
            case ["release", _] or ["release", "savepoint", _]:
                transaction.Release(words[^1]);
                return "RELEASE";
            case ["set", .. var rest]:
                Set(rest is ["session", ..] ? rest[1..] : rest, session);
                return "SET";
            default:
                return Discard(words, session);
        }
    }

    private static string Discard(string[] words, SessionState session)
    {
        switch (words)
        {
            case ["deallocate", "all"] or ["deallocate", "prepare", "all"]:
                session.Statements.Clear();
                return "DEALLOCATE ALL";
            case ["deallocate", _] or ["deallocate", "prepare", _]:
                session.Statements.Remove(words[^1]);
                return "DEALLOCATE";
            case ["discard", "all"]:
                session.Portals.Clear();
                session.Statements.Clear();
                session.Settings.Reset();
                session.Transaction.Tables.DropTemporaryTables();
                return "DISCARD ALL";
            case ["discard", "temp" or "temporary"]:
                session.Transaction.Tables.DropTemporaryTables();
                return "DISCARD TEMP";
            case ["discard", "sequences" or "plans"] or ["unlisten", "*"]:
                // Connection pools send these. A session never has such objects.
                return words[0] == "discard" ? $"DISCARD {words[1].ToUpperInvariant()}" : "UNLISTEN";
            default:
                throw Unsupported(words);
        }
    }

    private static void Set(string[] words, SessionState session)
    {
        switch (words)
        {
            case ["transaction", .. var modes]:
                SetModes(modes, "", session);
                break;
            case ["characteristics", "as", "transaction", .. var modes]:
                SetModes(modes, "default_", session);
                break;
            default:
                throw Unsupported(["set", .. words]);
        }
    }

    /// <summary>Stores transaction modes in the parameters whose names have the prefix.</summary>
    private static void SetModes(ReadOnlySpan<string> modes, string prefix, SessionState session)
    {
        while (!modes.IsEmpty)
        {
            (int length, string? name, string? value) = modes switch
            {
                ["read", "only", ..] => (2, "transaction_read_only", "on"),
                ["read", "write", ..] => (2, "transaction_read_only", "off"),
                ["isolation", "level", "read", "committed" or "uncommitted", ..]
                    or ["isolation", "level", "repeatable", "read", ..]
                    => (4, "transaction_isolation", $"{modes[2]} {modes[3]}"),
                ["isolation", "level", "serializable", ..] => throw new SqlStateException(
                    SqlState.NotSupported, "ISOLATION LEVEL SERIALIZABLE is not supported. Use REPEATABLE READ."),
                ["snapshot", ..] => throw Unsupported(["set", "transaction", "snapshot"]),
                ["not", "deferrable", ..] => (2, null, null),
                ["," or "deferrable", ..] => (1, null, null),
                _ => throw new SqlStateException(
                    SqlState.NotSupported,
                    "The transaction modes are ISOLATION LEVEL {READ COMMITTED | REPEATABLE READ}, "
                    + "READ ONLY and READ WRITE."),
            };
            if (name is not null)
            {
                session.Settings.Set(prefix + name, value);
            }

            modes = modes[length..];
        }

        session.Transaction.ApplySettings();
    }

    private static string[] WordsOf(List<SqlNode> nodes) =>
    [
        .. nodes.Select(node => node.Text is [('"' or '\'') and var quote, .. var inner, var last] && last == quote
            ? inner.Replace($"{quote}{quote}", $"{quote}")
            : node.Word),
    ];

    private static SqlStateException Unsupported(string[] words)
    {
        // The longest such statement without a name is COMMIT AND NO CHAIN.
        string start = string.Join(' ', words.Take(4)).ToUpperInvariant();
        return new(SqlState.NotSupported, $"{start} is not supported. Omit the statement or its options.");
    }
}
