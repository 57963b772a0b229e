namespace Cairn.TablesApi.Postgres.Wire;

/// <summary>An error that the client receives as an ErrorResponse.</summary>
internal sealed class SqlStateException(string state, string message) : Exception(message)
{
    public string State => state;

    /// <summary>The function of PostgreSQL that reports this error, if drivers recognize the error by it.</summary>
    public string? Routine { get; init; }

    /// <summary>Whether the server closes the connection after it has sent the error.</summary>
    public bool IsFatal => state is SqlState.ProtocolViolation or SqlState.InvalidAuthorization or SqlState.InvalidPassword
        or SqlState.TooManyConnections or SqlState.Shutdown;

    public static SqlStateException Malformed(string reason) => new(SqlState.ProtocolViolation, $"The message is malformed: {reason}.");
}
