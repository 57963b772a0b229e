using Cairn.TablesApi.Postgres.Catalog;
using Cairn.TablesApi.Postgres.Cursors;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>Runs the statements that change the session instead of tables, such as BEGIN and SET.</summary>
internal static class SessionCommands
{
    public static bool IsCommand(string firstWord) => firstWord is "begin" or "start" or "commit" or "end" or "rollback" or "abort"
        or "savepoint" or "release" or "set" or "reset" or "discard" or "deallocate" or "unlisten";

    /// <returns>The command tag.</returns>
    public static string Run(string sql, SessionState session)
    {
        List<SqlNode> nodes = SqlNode.Parse(sql);
        string[] words = WordsOf(nodes);
        TransactionState transaction = session.Transaction;
        if (words is [not "set", "work" or "transaction", ..])
        {
            words = [words[0], .. words[2..]];
        }

        switch (words)
        {
            case ["commit" or "end" or "rollback" or "abort"]:
                session.Portals.EndTransaction(isCommit: words[0] is "commit" or "end" && transaction.Status != 'E');
                return transaction.End(isCommit: words[0] is "commit" or "end");
            case ["rollback", "to", _] or ["rollback", "to", "savepoint", _]:
                transaction.RollBackTo(words[^1]);
                return "ROLLBACK";
        }

        transaction.DemandUsable();
        if (SettingCommands.TryRun(nodes, session) is { } tag)
        {
            return tag;
        }

        switch (words)
        {
            case ["begin" or "start", .. var modes]:
                transaction.SetReadOnly(ReadModes(modes));
                transaction.Begin();
                return "BEGIN";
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
                return "DISCARD ALL";
            case ["discard", "temp" or "sequences" or "plans"] or ["unlisten", "*"]:
                // Connection pools send these. A session never has such objects.
                return words[0].ToUpperInvariant();
            default:
                throw Unsupported(words[0]);
        }
    }

    private static void Set(string[] words, SessionState session)
    {
        switch (words)
        {
            case ["transaction", .. var modes]:
                session.Transaction.SetReadOnly(ReadModes(modes));
                break;
            case ["characteristics", "as", "transaction", .. var modes]:
                session.Settings.Set("default_transaction_read_only", (ReadModes(modes) ?? session.Settings.IsReadOnly) ? "on" : "off");
                break;
            default:
                throw Unsupported("set");
        }
    }

    /// <returns>Whether the modes ask for a read-only transaction, or null if they do not say.</returns>
    private static bool? ReadModes(ReadOnlySpan<string> modes)
    {
        bool? isReadOnly = null;
        while (!modes.IsEmpty)
        {
            (int length, isReadOnly) = modes switch
            {
                ["read", "only", ..] => (2, true),
                ["read", "write", ..] => (2, false),
                ["isolation", "level", "read", "committed" or "uncommitted", ..] => (4, isReadOnly),
                ["not", "deferrable", ..] => (2, isReadOnly),
                ["," or "deferrable", ..] => (1, isReadOnly),
                _ => throw new SqlStateException(
                    SqlState.NotSupported, "The only transaction modes are ISOLATION LEVEL READ COMMITTED, READ ONLY and READ WRITE."),
            };
            modes = modes[length..];
        }

        return isReadOnly;
    }

    private static string[] WordsOf(List<SqlNode> nodes) =>
    [
        .. nodes.Select(node => node.Text is [('"' or '\'') and var quote, .. var inner, var last] && last == quote
            ? inner.Replace($"{quote}{quote}", $"{quote}")
            : node.Word),
    ];

    private static SqlStateException Unsupported(string command) =>
        new(SqlState.NotSupported, $"Cairn does not support this form of {command.ToUpperInvariant()}.");
}
