using System.Runtime.InteropServices;
using Cairn.TablesApi.Postgres.Types;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>Handles the messages of the simple and the extended query protocol.</summary>
/// <remarks>Invariant: a handler reads its whole message before it acts, so a malformed message changes nothing.</remarks>
internal sealed class QueryProtocol(MessageChannel channel, SessionState session, StatementRunner runner)
{
    /// <summary>An estimate of the memory that a statement, a portal or a parameter needs besides its text.</summary>
    private const int OverheadBytes = 256;

    public async Task QueryAsync(FieldReader message, CancellationToken cancellationToken)
    {
        string sql = message.Text();
        message.End();
        session.Statements.Remove("");
        session.Portals.Remove("");
        foreach (string text in PreparedStatement.Split(sql))
        {
            using Portal portal = new(new PreparedStatement(text, []), [], FormatCodes.Text);
            DemandValues(portal.Statement, 0);
            if (portal.Statement.IsQuery)
            {
                await DescribeAsync(portal, cancellationToken);
            }

            await ExecuteAsync(portal, maxRows: 0, cancellationToken);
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
        if (statement.Kind is not null && statement.ParameterTypes.Contains(null))
        {
            statement.InferTypes((await runner.DescribeAsync(statement, cancellationToken)).ParameterTypes);
        }

        session.Statements.Add(name, statement, (sizeof(char) * name.Length) + SizeOf(statement));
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
        int sizeBytes = (sizeof(char) * name.Length) + parameters.Sum(parameter => JsonMarshal.GetRawUtf8Value(parameter.Value).Length);
        session.Portals.Add(name, new Portal(statement, parameters, resultFormats), sizeBytes + SizeOf(statement));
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
        return ExecuteAsync(session.Portals.Get(name), maxRows, cancellationToken);
    }

    public void Close(FieldReader message)
    {
        (bool isPortal, string name) = ReadTarget(message);
        Action<string> remove = isPortal ? session.Portals.Remove : session.Statements.Remove;
        remove(name);
        channel.Send(BackendMessage.CloseComplete);
    }

    private static int SizeOf(PreparedStatement statement) =>
        (sizeof(char) * statement.Sql.Length) + (OverheadBytes * (1 + statement.ParameterTypes.Length));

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

        RowLayout? layout = statement.IsQuery
            ? new((await runner.DescribeAsync(statement, cancellationToken)).Columns, FormatCodes.Text)
            : null;
        channel.Send(BackendMessage.ParameterDescription, parameters);
        SendDescription(statement, layout);
    }

    /// <summary>Runs a query already, which gives its exact columns and saves planning it twice.</summary>
    private async Task DescribeAsync(Portal portal, CancellationToken cancellationToken)
    {
        if (portal.Statement.IsQuery && portal.Rows is null)
        {
            (portal.Rows, portal.RanAtFlush) = (await runner.QueryAsync(portal, cancellationToken), channel.Flushes);
        }

        SendDescription(portal.Statement, portal.Rows?.Layout);
    }

    private void SendDescription(PreparedStatement statement, RowLayout? layout)
    {
        // The scale of a result can depend on the value of a numeric parameter.
        bool hasModifiers = !statement.ParameterTypes.Contains(PostgresType.Numeric);
        statement.DescribedShape = layout?.Shape;
        channel.Send(layout is null ? BackendMessage.NoData : BackendMessage.RowDescription, layout?.Describe(hasModifiers));
    }

    private async Task ExecuteAsync(Portal portal, int maxRows, CancellationToken cancellationToken)
    {
        bool isResumed = portal.IsExecuted;
        portal.IsExecuted = true;
        if (portal.Statement.Sql.Length == 0)
        {
            channel.Send(BackendMessage.EmptyQueryResponse);
            return;
        }

        if (!portal.Statement.IsQuery)
        {
            Complete(isResumed
                ? throw new SqlStateException(SqlState.UnknownPortal, "The portal has already run. Bind the statement again.")
                : await runner.RunAsync(portal, cancellationToken));
            return;
        }

        if (portal.Rows is null)
        {
            portal.Rows = await runner.QueryAsync(portal, cancellationToken);
        }
        else if (isResumed || portal.RanAtFlush != channel.Flushes)
        {
            // The caller may have lost the permission to read the tables since the query ran.
            await runner.DescribeAsync(portal.Statement, cancellationToken);
        }
        else
        {
            await runner.RecheckAsync(cancellationToken);
        }

        if (portal.Statement.DescribedShape is { } shape && shape != portal.Rows.Layout.Shape)
        {
            throw new SqlStateException(SqlState.NotSupported, "The columns of the result have changed. Prepare the statement again.")
            {
                Routine = "RevalidateCachedQuery",
            };
        }

        for (long count = 0; maxRows <= 0 || count < maxRows; count++)
        {
            if (portal.IsDisposed || !await portal.Rows.SendNextAsync(channel, cancellationToken))
            {
                portal.Dispose();
                Complete($"SELECT {count}");
                return;
            }
        }

        channel.Send(BackendMessage.PortalSuspended);
    }

    private void Complete(string tag) => channel.Send(BackendMessage.CommandComplete, new FieldWriter().Text(tag));
}
