using Cairn.TablesApi.Postgres.Sessions;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Cursors;

/// <summary>Runs DECLARE, FETCH, MOVE and CLOSE, and opens the portals of queries.</summary>
/// <remarks>
/// Purpose: as in PostgreSQL, a cursor is a named portal. FETCH therefore also reads a portal that Bind has created,
/// and both have the same limits. DECLARE computes the whole result, so a cursor never sees later changes.
/// </remarks>
internal sealed class CursorRunner(MessageChannel channel, SessionState session, StatementRunner runner)
{
    private const string ForwardOnlyState = "55000";

    /// <summary>Runs the query of a portal unless it has already run.</summary>
    public async Task<ResultRows> OpenAsync(Portal portal, CancellationToken cancellationToken)
    {
        if (portal.Rows is null)
        {
            portal.Rows = await runner.QueryAsync(portal, cancellationToken);
            portal.RanAtFlush = channel.Flushes;
        }

        return portal.Rows;
    }

    /// <summary>
    /// Opens a portal whose rows are about to be sent, and checks that the caller may still read them.
    /// </summary>
    public async Task<ResultRows> ResumeAsync(Portal portal, CancellationToken cancellationToken)
    {
        bool isResumed = portal.IsExecuted;
        portal.IsExecuted = true;
        if (portal.Rows is null)
        {
            return await OpenAsync(portal, cancellationToken);
        }

        if (isResumed || portal.RanAtFlush != channel.Flushes)
        {
            // The caller may have lost the permission to read the tables since the query ran.
            await runner.ReauthorizeAsync(portal, cancellationToken);
        }
        else
        {
            await runner.RecheckAsync(cancellationToken);
        }

        return portal.Rows;
    }

    /// <summary>Returns the layout of the rows of a FETCH.</summary>
    /// <param name="fetch">The statement.</param>
    /// <param name="formats">The formats that Bind has asked for, or null for those of the cursor.</param>
    /// <param name="cancellationToken">Stops the query of a portal that has not run yet.</param>
    public async Task<RowLayout> DescribeAsync(
        CursorCommand.Fetch fetch, FormatCodes? formats, CancellationToken cancellationToken)
    {
        session.Transaction.DemandUsable();
        ResultRows rows = await OpenAsync(Find(fetch.Name), cancellationToken);
        return formats is null ? rows.Layout : rows.Layout.In(formats);
    }

    /// <returns>The command tag, or null if a FETCH has more than maxRows rows.</returns>
    public async Task<string?> RunAsync(Portal portal, int maxRows, CancellationToken cancellationToken)
    {
        switch (portal.Statement.Command)
        {
            case CursorCommand.Declare declare:
                await DeclareAsync(declare, portal, cancellationToken);
                return "DECLARE CURSOR";
            case CursorCommand.Fetch { IsMove: true } move:
                return $"MOVE {await MoveAsync(move, cancellationToken)}";
            case CursorCommand.Fetch fetch:
                long? count = await FetchAsync(fetch, portal, maxRows, cancellationToken);
                return count is null ? null : $"FETCH {count}";
            case CursorCommand.Close { Name: { } name }:
                await runner.RecheckAsync(cancellationToken);
                session.Portals.Get(name);
                session.Portals.Remove(name);
                return "CLOSE CURSOR";
            default:
                await runner.RecheckAsync(cancellationToken);
                session.Portals.Clear();
                return "CLOSE CURSOR ALL";
        }
    }

    /// <summary>Returns the position of the first row that the statement reads.</summary>
    private static async Task<long> FindFirstAsync(
        CursorCommand.Fetch fetch, Portal cursor, CancellationToken cancellationToken)
    {
        long first = fetch.Direction switch
        {
            FetchDirection.Range => cursor.Position + Math.Sign(fetch.Count),
            FetchDirection.Relative => cursor.Position + fetch.Count,
            _ => fetch.Count,
        };
        bool staysInPlace = first == cursor.Position && (fetch.IsMove || !cursor.IsOnRow);
        if (first <= cursor.Position && !staysInPlace && cursor.Declaration is not { IsScrollable: true })
        {
            throw new SqlStateException(ForwardOnlyState, "The cursor can only move forward. Declare it with SCROLL.");
        }

        if (fetch is not { Direction: FetchDirection.Absolute, Count: < 0 })
        {
            return first;
        }

        await cursor.MoveToAsync(CursorParser.AllRows, cancellationToken);
        return cursor.Position + fetch.Count;
    }

    private Portal Find(string name)
    {
        Portal cursor = session.Portals.Get(name);
        if (!cursor.Statement.IsQuery)
        {
            throw new SqlStateException(ForwardOnlyState, $"The portal \"{name}\" has no rows. Use Execute to run it.");
        }

        return cursor;
    }

    private async Task DeclareAsync(CursorCommand.Declare declare, Portal portal, CancellationToken cancellationToken)
    {
        session.Transaction.DemandUsable();
        if (!declare.IsHeld && !session.Transaction.IsInBlock && !portal.IsInScript)
        {
            throw new SqlStateException(
                SqlState.NoTransaction,
                "A cursor ends with its transaction. Send BEGIN first, or declare it WITH HOLD.");
        }

        FormatCodes formats = declare.IsBinary ? FormatCodes.Binary : FormatCodes.Text;
        Portal cursor = new(portal.Statement.Query!, portal.Parameters, formats) { Declaration = declare };
        session.Portals.Add(declare.Name, cursor, (sizeof(char) * declare.Name.Length) + cursor.SizeBytes);
        try
        {
            await OpenAsync(cursor, cancellationToken);
        }
        catch
        {
            session.Portals.Remove(declare.Name);
            throw;
        }
    }

    private async Task<long> MoveAsync(CursorCommand.Fetch move, CancellationToken cancellationToken)
    {
        Portal cursor = Find(move.Name);
        await ResumeAsync(cursor, cancellationToken);
        long start = cursor.Position;
        long first = await FindFirstAsync(move, cursor, cancellationToken);
        if (move.Direction != FetchDirection.Range)
        {
            return await cursor.MoveToAsync(first, cancellationToken) ? 1 : 0;
        }

        // The step beyond the first or the last row does not count.
        bool isOnRow = await cursor.MoveToAsync(start + move.Count, cancellationToken);
        return Math.Max(0, Math.Abs(cursor.Position - start) - (isOnRow ? 0 : 1));
    }

    private async Task<long?> FetchAsync(
        CursorCommand.Fetch fetch, Portal portal, int maxRows, CancellationToken cancellationToken)
    {
        Portal cursor = Find(fetch.Name);
        ResultRows rows = await ResumeAsync(cursor, cancellationToken);
        RowLayout layout = portal.IsSimple ? rows.Layout : rows.Layout.In(portal.Formats);
        portal.Statement.DemandShape(layout);
        Action<ReadOnlyMemory<byte>> send = row => channel.Send(BackendMessage.DataRow, layout.Encode(row));
        long wanted = fetch.Direction == FetchDirection.Range ? Math.Abs(fetch.Count) : 1;
        long count = 0;
        for (; portal.FetchedRows < wanted; count++)
        {
            if (maxRows > 0 && count == maxRows)
            {
                return null;
            }

            long next = count == 0
                ? await FindFirstAsync(fetch, cursor, cancellationToken)
                : cursor.Position + Math.Sign(fetch.Count);
            if (!await cursor.MoveToAsync(next, cancellationToken))
            {
                break;
            }

            await rows.SendNextAsync(channel, send, cancellationToken);
            portal.FetchedRows++;
        }

        portal.FetchedRows = wanted;
        return count;
    }
}
