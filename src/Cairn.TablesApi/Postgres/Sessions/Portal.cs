using System.Runtime.InteropServices;
using Cairn.Tables.Engine;
using Cairn.Tables.Queries;
using Cairn.TablesApi.Postgres.Cursors;
using Cairn.TablesApi.Postgres.Types;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>A statement with the values of its parameters. It runs at most once, however often the client executes it.</summary>
internal sealed class Portal(PreparedStatement statement, IReadOnlyList<Parameter> parameters, FormatCodes formats) : IDisposable
{
    public PreparedStatement Statement => statement;

    public IReadOnlyList<Parameter> Parameters => parameters;

    public FormatCodes Formats => formats;

    /// <summary>An estimate of the memory that the portal keeps in use.</summary>
    public long SizeBytes =>
        statement.SizeBytes + parameters.Sum(parameter => JsonMarshal.GetRawUtf8Value(parameter.Value).Length);

    /// <summary>Whether the statement has arrived in a Query message, which cannot choose formats.</summary>
    public bool IsSimple { get; init; }

    /// <summary>Whether that message has several statements, which then count as a transaction block.</summary>
    public bool IsInScript { get; init; }

    /// <summary>The rows that the statement reads besides its parameters.</summary>
    public BulkSource? Bulk { get; init; }

    /// <summary>Null unless DECLARE has created the portal.</summary>
    public CursorCommand.Declare? Declaration { get; init; }

    /// <summary>Whether this is a cursor WITH HOLD whose transaction has committed.</summary>
    public bool IsKept { get; set; }

    public bool IsExecuted { get; set; }

    /// <summary>The command tag of a statement with RETURNING that has succeeded.</summary>
    public string? Tag { get; set; }

    /// <summary>The query as it has run. Its names no longer depend on the search path.</summary>
    public QueryRequest? Request { get; set; }

    /// <summary>The result of a query that has run.</summary>
    public ResultRows? Rows { get; set; }

    /// <summary>
    /// The number of the current row. It is 0 before the first row, and one more than the last row after it.
    /// </summary>
    public long Position { get; private set; }

    public bool IsOnRow { get; private set; }

    /// <summary>The rows that a FETCH has sent so far. Execute can ask for them in several parts.</summary>
    public long FetchedRows { get; set; }

    /// <summary>Whether the result file is deleted.</summary>
    public bool IsDisposed { get; private set; }

    public bool HasPendingRows => Rows is not null && !IsDisposed;

    /// <summary>The value of <see cref="MessageChannel.Flushes"/> when the query ran.</summary>
    public long RanAtFlush { get; set; }

    /// <summary>
    /// Makes a row the current one, and the next that Rows sends. Returns false if there is no such row.
    /// </summary>
    public async ValueTask<bool> MoveToAsync(long position, CancellationToken cancellationToken)
    {
        if (IsDisposed)
        {
            return false;
        }

        IsOnRow = position > 0 && await Rows!.SeekAsync(position - 1, cancellationToken);
        Position = position > 0 ? Rows!.Index + 1 : 0;
        if (!IsOnRow && position > 0 && Declaration is not { IsScrollable: true })
        {
            // Nothing can read these rows again.
            Dispose();
        }

        return IsOnRow;
    }

    public void Dispose()
    {
        IsDisposed = true;
        Rows?.Dispose();
    }
}
