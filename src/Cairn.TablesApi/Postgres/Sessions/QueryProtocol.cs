using Cairn.Tables.Parsing;
using Cairn.Tables.Schemas;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Postgres.Copy;
using Cairn.TablesApi.Postgres.Cursors;
using Cairn.TablesApi.Postgres.Types;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>Handles the messages of the simple and the extended query protocol.</summary>
/// <remarks>Invariant: a handler reads its whole message before it acts, so a malformed message changes nothing.</remarks>
internal sealed class QueryProtocol(
    MessageChannel channel, SessionState session, StatementRunner runner, TableCalls calls, ClientIdentity client)
{
    private readonly CursorRunner _cursors = new(channel, session, runner);
    private readonly CopyInput _copyInput = new(channel, session, runner, calls, client);
    private readonly CopyOutput _copyOutput = new(channel, runner);
    private readonly ReturningRunner _returning = new(channel, session, runner);

    public async Task QueryAsync(FieldReader message, CancellationToken cancellationToken)
    {
        string sql = message.Text();
        message.End();
        session.Statements.Remove("");
        session.Portals.Remove("");
        List<ParsedSql> texts = PreparedStatement.Split(sql);
        foreach ((int index, ParsedSql text) in texts.Index())
        {
            PreparedStatement statement = new(text, []);
            using Portal portal =
                new(statement, [], FormatCodes.Text) { IsSimple = true, IsInScript = texts.Count > 1 };
            DemandValues(statement, 0);
            if (statement.IsQuery || statement.Command is CursorCommand.Fetch { IsMove: false })
            {
                await DescribeAsync(portal, cancellationToken);
            }

            await ExecuteAsync(portal, maxRows: 0, endsBatch: index == texts.Count - 1, cancellationToken);
            if (channel.NeedsFlush)
            {
                await channel.FlushAsync();
            }
        }
    }

    public async Task ParseAsync(FieldReader message, CancellationToken cancellationToken)
    {
        (string name, string sql, List<int> oids) = (message.Text(), message.Text(), message.List(message.Int32));
        message.End();
        if (name.Length == 0)
        {
            // If this message fails, a later Bind must not find the previous statement.
            session.Statements.Remove(name);
        }

        PreparedStatement statement = PreparedStatement.Split(sql) is [var text]
            ? new(text, oids)
            : throw new SqlStateException(SqlState.SyntaxError, "A prepared statement cannot contain several statements.");
        if ((statement.Query ?? statement) is { Kind: not null } typed && typed.ParameterTypes.Contains(null))
        {
            typed.InferTypes((await runner.DescribeAsync(typed, cancellationToken)).ParameterTypes);
        }

        statement.Shrink(isNamed: name.Length > 0);
        session.Statements.Add(name, statement, (sizeof(char) * name.Length) + statement.SizeBytes);
        channel.Send(BackendMessage.ParseComplete);
    }

    public void Bind(FieldReader message)
    {
        (string name, string statementName) = (message.Text(), message.Text());
        FormatCodes formats = new(message.List(message.Int16));
        List<FieldReader?> values = message.List(message.Value);
        FormatCodes resultFormats = new(message.List(message.Int16));
        message.End();
        PreparedStatement statement = session.Statements.Get(statementName);
        DemandValues(statement, values.Count);
        bool[] isBinary = formats.Expand(values.Count);
        Parameter[] parameters =
            [.. values.Select((value, index) => Parameter.Read(index + 1, statement.ParameterTypes[index], value, isBinary[index]))];
        Portal portal = new(statement, parameters, resultFormats);
        session.Portals.Add(name, portal, (sizeof(char) * name.Length) + portal.SizeBytes);
        channel.Send(BackendMessage.BindComplete);
    }

    public Task DescribeAsync(FieldReader message, CancellationToken cancellationToken)
    {
        (bool isPortal, string name) = ReadTarget(message);
        return isPortal
            ? DescribeAsync(session.Portals.Get(name), cancellationToken)
            : DescribeAsync(session.Statements.Get(name), cancellationToken);
    }

    public Task ExecuteAsync(FieldReader message, CancellationToken cancellationToken)
    {
        (string name, int maxRows) = (message.Text(), message.Int32());
        message.End();
        return ExecuteAsync(session.Portals.Get(name), maxRows, endsBatch: false, cancellationToken);
    }

    public void Close(FieldReader message)
    {
        (bool isPortal, string name) = ReadTarget(message);
        Action<string> remove = isPortal ? session.Portals.Remove : session.Statements.Remove;
        remove(name);
        channel.Send(BackendMessage.CloseComplete);
    }

    private static (bool IsPortal, string Name) ReadTarget(FieldReader message)
    {
        (char kind, string name) = ((char)message.Byte(), message.Text());
        message.End();
        return kind is 'P' or 'S' ? (kind == 'P', name) : throw SqlStateException.Malformed("it names neither a statement nor a portal");
    }

    private static void DemandValues(PreparedStatement statement, int count)
    {
        if (statement.ParameterTypes.Length != count)
        {
            throw new SqlStateException(
                SqlState.UndefinedParameter, $"The statement needs {statement.ParameterTypes.Length} parameter(s), but got {count}.");
        }
    }

    private async Task DescribeAsync(PreparedStatement statement, CancellationToken cancellationToken)
    {
        PostgresType?[] types = statement.ParameterTypes;
        FieldWriter parameters = new FieldWriter().Int16(types.Length);
        for (int index = 0; index < types.Length; index++)
        {
            // The client now relies on the types, so an unknown one becomes text, as in PostgreSQL.
            parameters.Int32((types[index] ??= PostgresType.Text).Oid);
        }

        RowLayout? layout = null;
        if (statement.IsQuery)
        {
            layout = new((await runner.DescribeAsync(statement, cancellationToken)).Columns, FormatCodes.Text);
        }
        else if (statement.HasReturning)
        {
            layout = await _returning.DescribeAsync(statement, FormatCodes.Text, cancellationToken);
        }
        else if (statement.Command is CursorCommand.Fetch { IsMove: false } fetch
            && session.Portals.Contains(fetch.Name))
        {
            layout = await _cursors.DescribeAsync(fetch, FormatCodes.Text, cancellationToken);
        }

        channel.Send(BackendMessage.ParameterDescription, parameters);
        SendDescription(statement, layout);
    }

    /// <summary>Runs a query already, which gives its exact columns and saves planning it twice.</summary>
    private async Task DescribeAsync(Portal portal, CancellationToken cancellationToken)
    {
        RowLayout? layout = null;
        if (portal.Statement.IsQuery)
        {
            layout = (await _cursors.OpenAsync(portal, cancellationToken)).Layout;
        }
        else if (portal.Statement.HasReturning)
        {
            layout = await _returning.DescribeAsync(portal.Statement, portal.Formats, cancellationToken);
        }
        else if (portal.Statement.Command is CursorCommand.Fetch { IsMove: false } fetch)
        {
            layout = await _cursors.DescribeAsync(fetch, portal.IsSimple ? null : portal.Formats, cancellationToken);
        }

        SendDescription(portal.Statement, layout);
    }

    private void SendDescription(PreparedStatement statement, RowLayout? layout)
    {
        // The scale of a result can depend on the value of a numeric parameter.
        bool hasModifiers = !statement.ParameterTypes.Contains(PostgresType.Numeric);
        statement.DescribedShape = layout?.Shape;
        channel.Send(layout is null ? BackendMessage.NoData : BackendMessage.RowDescription, layout?.Describe(hasModifiers));
    }

    private async Task ExecuteAsync(Portal portal, int maxRows, bool endsBatch, CancellationToken cancellationToken)
    {
        if (portal.Statement.Sql.Length == 0)
        {
            channel.Send(BackendMessage.EmptyQueryResponse);
        }
        else if (await RunAsync(portal, maxRows, cancellationToken) is { } tag)
        {
            if (endsBatch)
            {
                // Clients take the last command tag as a sign that the implicit transaction has committed.
                await runner.EndBatchAsync(cancellationToken);
            }

            channel.Send(BackendMessage.CommandComplete, new FieldWriter().Text(tag));
        }
        else
        {
            channel.Send(BackendMessage.PortalSuspended);
        }
    }

    /// <returns>The command tag, or null if the portal may have more than maxRows rows.</returns>
    private async Task<string?> RunAsync(Portal portal, int maxRows, CancellationToken cancellationToken)
    {
        if (portal.Statement.IsQuery)
        {
            return await SendRowsAsync(portal, maxRows, cancellationToken);
        }

        if (portal.Statement.HasReturning)
        {
            return await _returning.RunAsync(portal, maxRows, cancellationToken);
        }

        if (portal.IsExecuted && portal.Statement.Command is not CursorCommand.Fetch { IsMove: false })
        {
            throw new SqlStateException(
                SqlState.UnknownPortal, "The portal has already run. Bind the statement again.");
        }

        portal.IsExecuted = true;
        return portal.Statement.Command switch
        {
            CursorCommand => await _cursors.RunAsync(portal, maxRows, cancellationToken),
            CopyCommand.FromClient copy => $"COPY {await _copyInput.RunAsync(portal, copy, cancellationToken)}",
            CopyCommand copy => $"COPY {await _copyOutput.RunAsync(portal, copy.Options, cancellationToken)}",
            _ => await runner.RunAsync(portal, cancellationToken),
        };
    }

    private async Task<string?> SendRowsAsync(Portal portal, int maxRows, CancellationToken cancellationToken)
    {
        ResultRows rows = await _cursors.ResumeAsync(portal, cancellationToken);
        portal.Statement.DemandShape(rows.Layout);
        Action<ReadOnlyMemory<byte>> send = row => channel.Send(BackendMessage.DataRow, rows.Layout.Encode(row));
        for (long count = 0; maxRows <= 0 || count < maxRows; count++)
        {
            if (!await portal.MoveToAsync(portal.Position + 1, cancellationToken))
            {
                return $"SELECT {count}";
            }

            await rows.SendNextAsync(channel, send, cancellationToken);
        }

        return null;
    }
}
