using System.Diagnostics;
using System.Text.Json;
using Cairn.Primitives.Memory;
using Cairn.Sql.Bulk;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Queries;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Postgres.Sessions;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>Runs COPY FROM STDIN.</summary>
/// <remarks>
/// Purpose: the rows are collected in a temporary file, and one ordinary INSERT reads them from there. COPY therefore
/// has the permissions, the checks and the transactions of INSERT, and a slow client holds neither a worker nor a
/// table.
/// Failure: nothing is stored before the client has sent all rows.
/// </remarks>
internal sealed class CopyInput(
    MessageChannel channel, SessionState session, StatementRunner runner, TableCalls calls, ClientIdentity client)
{
    private const int BufferBytes = 128 << 10;

    /// <summary>The bytes of a long row are also in memory as a string, and in the staged row.</summary>
    private const int LongRowCopies = 4;

    /// <summary>After this time, an error is reported without its line.</summary>
    private static readonly TimeSpan SearchTimeout = TimeSpan.FromMinutes(2);

    /// <returns>The number of rows.</returns>
    public async Task<long> RunAsync(Portal portal, CopyCommand.FromClient copy, CancellationToken cancellationToken)
    {
        long startedAt = Stopwatch.GetTimestamp();
        int status = 200;
        try
        {
            return await LoadAsync(portal, copy, cancellationToken);
        }
        catch (Exception failure)
        {
            status = Failures.HttpStatusOf(failure);
            throw;
        }
        finally
        {
            client.Audit(nameof(Operation.QueryData), portal.Statement.Sql, status, startedAt);
        }
    }

    private static TableException AtLine(TableException failure, string table, long line, string? column) => new(
        failure.Error,
        $"COPY {table}, line {line}{(column is null ? "" : $", column {column}")}: {failure.Message}",
        failure);

    private async Task<long> LoadAsync(Portal outer, CopyCommand.FromClient copy, CancellationToken cancellationToken)
    {
        Caller caller = await runner.AdmitAsync(cancellationToken);
        session.Transaction.DemandWritable();
        QueryRequest probe = session.NewRequest($"INSERT INTO {copy.Table} {copy.Columns} SELECT NULL", caller);
        InsertTarget target = await session.Transaction.Tables.Queries.DescribeTargetAsync(probe, cancellationToken);
        using MemoryLease memory =
            await session.Memory.ReserveCopyAsync(BufferBytes + BulkRows.MemoryBytes, cancellationToken);
        using CopyStaging staging =
            new(target, copy.Options, calls.Loads.NewBulkRows) { TimeZone = probe.Dialect.TimeZone };
        CopyDecoder decoder = CopyDecoder.Create(copy.Options);
        channel.SendCopyResponse(
            BackendMessage.CopyInResponse, copy.Options.Format == CopyFormat.Binary, target.Columns.Count);
        await channel.FlushAsync();
        try
        {
            await ReceiveAsync(decoder, staging, cancellationToken);
        }
        catch (TableException failure) when (HiddenColumns.CouldLeak(failure, caller.Access, target.Name))
        {
            throw AtLine(HiddenColumns.Refuse(target.Name), copy.Table, decoder.Line, column: null);
        }
        catch (TableException failure)
        {
            throw AtLine(failure, copy.Table, decoder.Line, staging.CurrentColumn);
        }

        if (staging.Rows is not { Count: > 0 } rows)
        {
            return 0;
        }

        string columns = SqlText.List(staging.Columns.Select(column => SqlText.Name(column.Name)));
        PreparedStatement insert = new($"INSERT INTO {copy.Table} ({columns}) SELECT * FROM {BulkSource.Table}", []);
        BulkSource staged = await rows.CompleteAsync(cancellationToken);
        try
        {
            using Portal portal = new(insert, [], FormatCodes.Text)
            {
                Bulk = staging.SelectValues(staged),
                IsSimple = outer.IsSimple,
                IsInScript = outer.IsInScript,
            };
            await runner.RunAsync(portal, cancellationToken);
            return rows.Count;
        }
        catch (TableException failure) when (BadRowSearch.CouldBeAboutRow(failure))
        {
            QueryRequest request = session.NewRequest(insert.Sql, caller) with { Warn = static _ => { } };
            if (await FindLineAsync(request, staging, staged, failure, cancellationToken) is var (line, cause))
            {
                throw AtLine(cause, copy.Table, line, column: null);
            }

            throw;
        }
    }

    private async Task ReceiveAsync(CopyDecoder decoder, CopyStaging staging, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(session.Settings.StatementTimeout);
        CopyMessages messages = new(channel);
        List<MemoryLease> leases = [];
        byte[] buffer = new byte[BufferBytes];
        try
        {
            for (int end = 0; !messages.IsDone;)
            {
                if (end == buffer.Length)
                {
                    leases.Add(ReserveLongRow(buffer.Length));
                    Array.Resize(ref buffer, 2 * buffer.Length);
                }

                // Only a full buffer is decoded, or tiny messages would cause many scans of a long row.
                end += await messages.FillAsync(buffer.AsMemory(end), timeout.Token);
                int start = 0;
                while (decoder.Read(buffer.AsSpan(start..end), messages.IsDone) is > 0 and var sizeBytes)
                {
                    if (decoder.HasRow)
                    {
                        await staging.AddAsync(decoder, buffer.AsSpan(start), timeout.Token);
                    }

                    start += sizeBytes;
                }

                buffer.AsSpan(start..end).CopyTo(buffer);
                end -= start;
            }
        }
        finally
        {
            leases.ForEach(lease => lease.Dispose());
        }
    }

    private MemoryLease ReserveLongRow(int bufferBytes)
    {
        if (bufferBytes >= Session.MaxMessageBytes)
        {
            throw TableException.LimitExceeded(
                $"The row exceeds {Session.MaxMessageBytes >> 20} MiB. Check for a missing quote, "
                + "or store large values as objects.");
        }

        return session.Memory.GrowCopy(LongRowCopies * bufferBytes);
    }

    private async Task<(long Line, TableException Cause)?> FindLineAsync(
        QueryRequest insert, CopyStaging staging, BulkSource staged, TableException failure,
        CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(SearchTimeout);
        BadRowSearch search = new(async (start, end) =>
        {
            BulkSource trial = staging.SelectValues(BulkRows.Slice(staged, start, end)) with { IsTrial = true };
            (await calls.Queries.QueriesOf(insert).ExecuteAsync(insert with { Bulk = trial }, timeout.Token)).Dispose();
        });
        try
        {
            if (await search.FindAsync(staging.Rows!.Count, failure) is not var (index, cause))
            {
                return null;
            }

            BulkSource line = staging.SelectLines(BulkRows.Slice(staged, index, index + 1));
            using StatementResult result = await calls.Queries.QueriesOf(insert).ExecuteAsync(
                insert with { Sql = $"SELECT line FROM {BulkSource.Table}", Bulk = line }, timeout.Token);
            using JsonDocument row = await JsonDocument.ParseAsync(result.Output!.Content, default, timeout.Token);
            return (row.RootElement.GetProperty("line").GetInt64(), cause);
        }
        catch (Exception other) when (other is TableException or OperationCanceledException
            && !cancellationToken.IsCancellationRequested)
        {
            // The original error matters more than its line.
            return null;
        }
    }
}
