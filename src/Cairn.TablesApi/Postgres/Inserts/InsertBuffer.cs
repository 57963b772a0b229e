using System.Diagnostics;
using System.Text.Json;
using Cairn.Sql.Bulk;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Queries;
using Cairn.Tables.Transactions;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Postgres.Sessions;
using Cairn.TablesApi.Postgres.Types;

namespace Cairn.TablesApi.Postgres.Inserts;

/// <summary>
/// Collects the rows of consecutive plain INSERTs into the same columns, and writes them with one statement.
/// </summary>
/// <remarks>
/// Purpose: the general path needs a worker and a file for each statement, which is too slow for executemany.
/// Invariants: the first INSERT of a series takes the general path, which checks everything but the values. A row is
/// taken only if writing it cannot fail, unless the store fails or another session changes the table. The owner must
/// flush or discard the rows before any other statement.
/// </remarks>
internal sealed class InsertBuffer(TableCalls calls, SessionState session) : IDisposable
{
    /// <summary>The rows are written when their text has this many characters.</summary>
    private const int MaxLength = 1 << 20;

    /// <summary>
    /// A character takes at most three bytes, so a statement of this length is within the limit of a row.
    /// </summary>
    private const int MaxStatementLength = TableLimits.RowBytes / 4;

    /// <summary>
    /// If reading a table's keys has not saved one statement, this many go without the buffer. The keys of a large
    /// table would otherwise be read for each row.
    /// </summary>
    private const int PausedStatements = 32;

    /// <summary>
    /// Within one batch, a check of the credential covers the rows of this period. Writing them checks it again.
    /// </summary>
    private static readonly TimeSpan CallerLife = TimeSpan.FromMilliseconds(50);

    private readonly List<string?> _cells = [];
    private (string Sql, PlainInsert? Insert) _parsed = ("", null);
    private (PlainInsert Insert, string Sql)? _series;
    private (Caller Caller, long AdmittedAt)? _recent;
    private (string Head, int Remaining) _pause = ("", 0);
    private BatchTarget? _target;
    private BulkRows? _rows;
    private int _length;

    public bool HasRows => _rows is not null;

    /// <summary>Notes that a statement has succeeded on the general path, where it had this text.</summary>
    public void BeginSeries(Portal portal, string translated) =>
        _series = Parse(portal) is { } insert ? (insert, translated) : null;

    /// <summary>Makes the next row check the credential. Call this at the end of each batch.</summary>
    public void ForgetCaller() => _recent = null;

    /// <returns>The number of rows that were taken, or null if the statement needs the general path.</returns>
    public async ValueTask<int?> TryAddAsync(
        Portal portal, Func<CancellationToken, Task<Caller>> admit, CancellationToken cancellationToken)
    {
        if (_series is not var (first, sql) || Parse(portal) is not { } insert
            || insert.Head != first.Head || insert.Rows[0].Length != first.Rows[0].Length)
        {
            return null;
        }

        if (_pause.Remaining > 0 && _pause.Head == insert.Head)
        {
            _pause.Remaining--;
            return null;
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (_recent is not { } recent || Stopwatch.GetElapsedTime(recent.AdmittedAt) > CallerLife)
        {
            _recent = (await admit(cancellationToken), Stopwatch.GetTimestamp());
        }

        Caller caller = _recent.Value.Caller;
        _target ??= await session.Transaction.Tables.FindBatchTargetAsync(
            session.NewRequest(sql, caller), cancellationToken);
        if (_target is not { } target || !caller.Access.May(TableAction.Write, target.Table)
            || ReadCells(insert, portal.Parameters, target) is not { } length)
        {
            return null;
        }

        if (!await target.TryAddKeysAsync(_cells, caller.Access, cancellationToken))
        {
            _pause = (insert.Head, HasRows ? 0 : PausedStatements);
            return null;
        }

        _rows ??= calls.Loads.NewBulkRows(target.Columns.Count);
        for (int index = 0; index < _cells.Count; index++)
        {
            _rows.Add(_cells[index]);
            if ((index + 1) % target.Columns.Count == 0)
            {
                await _rows.EndRowAsync(cancellationToken);
            }
        }

        _length += length;
        if (_length >= MaxLength || _rows.Count >= TableLimits.BatchRows)
        {
            await FlushAsync(await admit(cancellationToken), cancellationToken);
            _series = (first, sql);
        }

        return insert.Rows.Count;
    }

    /// <summary>Writes the rows as a part of the transaction, and ends the series.</summary>
    public async Task FlushAsync(Caller caller, CancellationToken cancellationToken)
    {
        try
        {
            if (_rows is null)
            {
                return;
            }

            string names = SqlText.List(_target!.Columns.Select(column => SqlText.Name(column.Name)));
            string values = SqlText.List(_target.Columns.Select(
                (column, index) => column.Type == "binary" ? $"unhex(c{index + 1})" : $"c{index + 1}"));
            string sql =
                $"INSERT INTO {SqlText.Table(_target.Table)} ({names}) SELECT {values} FROM {BulkSource.Table}";
            QueryRequest request =
                session.NewRequest(sql, caller) with { Bulk = await _rows.CompleteAsync(cancellationToken) };
            (await calls.Queries.ExecuteAsync(request, cancellationToken)).Dispose();
        }
        finally
        {
            Dispose();
        }
    }

    /// <summary>Discards the rows and ends the series. The buffer can be used again.</summary>
    public void Dispose()
    {
        _rows?.Dispose();
        _target?.Dispose();
        _cells.Clear();
        _rows = null;
        _target = null;
        _series = null;
        _recent = null;
        _length = 0;
    }

    private PlainInsert? Parse(Portal portal)
    {
        if (portal.Statement.Kind != "insert")
        {
            return null;
        }

        if (_parsed.Sql != portal.Statement.Sql)
        {
            _parsed = (portal.Statement.Sql, PlainInsert.Parse(portal.Statement.Syntax));
        }

        return _parsed.Insert;
    }

    /// <returns>The total length of the cells, or null if one of them is not certain to fit.</returns>
    private int? ReadCells(PlainInsert insert, IReadOnlyList<Parameter> parameters, BatchTarget target)
    {
        _cells.Clear();
        int length = 0;
        foreach (PlainCell[] row in insert.Rows)
        {
            for (int index = 0; index < row.Length; index++)
            {
                PlainCell cell = row[index].ParameterNumber is { } number
                    ? Bind(row[index], parameters[number - 1])
                    : row[index];
                if (!PlainValues.TryRead(cell, target.Columns[index], out string? text) || length > MaxStatementLength)
                {
                    return null;
                }

                _cells.Add(text);
                length += sizeof(int) + (text?.Length ?? 0);
            }
        }

        return length <= MaxStatementLength ? length : null;
    }

    private static PlainCell Bind(PlainCell cell, Parameter parameter) => cell with
    {
        Type = parameter.Type?.Name ?? PlainCell.Unknown,
        Text = parameter.Value.ValueKind == JsonValueKind.Null ? null : parameter.Value.ToString(),
    };
}
