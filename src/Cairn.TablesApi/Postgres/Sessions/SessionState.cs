using Cairn.Tables.Parsing;
using Cairn.Tables.Queries;
using Cairn.Tables.Transactions;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>What a session keeps between statements.</summary>
internal sealed class SessionState(
    MessageChannel channel, SessionSettings settings, PortMemory memory, int processId, TableSession tables)
    : IDisposable
{
    /// <summary>The JDBC driver caches 256 statements, and psycopg caches 100.</summary>
    public const int MaxStatements = 1_000;

    /// <summary>Each portal can hold a result file.</summary>
    public const int MaxPortals = 16;

    /// <summary>Identifies the session in a request to cancel its statement.</summary>
    public int ProcessId => processId;

    public PortMemory Memory { get; } = memory;

    public SessionSettings Settings { get; } = settings;

    public TransactionState Transaction => field ??= new(Settings, tables, Portals);

    public NamedObjects<PreparedStatement> Statements { get; } =
        new("prepared statement", MaxStatements, memory.Retained, SqlState.UnknownStatement, SqlState.DuplicateStatement);

    public NamedObjects<Portal> Portals { get; } =
        new("portal", MaxPortals, memory.Retained, SqlState.UnknownPortal, SqlState.DuplicatePortal);

    /// <summary>Returns a request with this session's settings. It sends each distinct warning to the client once.</summary>
    public QueryRequest NewRequest(ParsedSql sql, Caller caller)
    {
        Transaction.ApplySettings();
        HashSet<string> sent = [];
        return new SessionRequest(sql, caller.Access, tables)
        {
            MaxBytes = Memory.FreeFileBytes,
            Dialect = Settings.Dialect,
            SearchPath = Settings.SearchPath with { TemporaryTables = tables.TemporaryTables },
            LockTimeout = Settings.LockTimeout,
            Warn = warning =>
            {
                lock (sent)
                {
                    if (sent.Add(warning))
                    {
                        channel.SendWarning(warning);
                    }
                }
            },
        };
    }

    /// <summary>Returns whether a statement outside a block is the last one before the transaction ends.</summary>
    /// <remarks>
    /// A client that needs the response sends Sync or Flush next, so waiting for that message cannot block it.
    /// </remarks>
    public async Task<bool> IsLastAsync(Portal portal, CancellationToken cancellationToken)
    {
        if (portal.IsSimple)
        {
            return !portal.IsInScript;
        }

        return await channel.PeekTypeAsync(cancellationToken) == 'S';
    }

    public void Dispose()
    {
        Portals.Clear();
        Statements.Clear();
    }
}
