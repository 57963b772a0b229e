using Cairn.Tables;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Postgres.Wire;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>Translates failures for the client and for the audit log.</summary>
internal static class Failures
{
    /// <summary>Also logs a failure that is unexpected.</summary>
    public static SqlStateException Translate(Exception failure, ILogger logger) => failure switch
    {
        SqlStateException known => known,
        OperationCanceledException => new(SqlState.Canceled, "The statement was canceled by the client or by statement_timeout."),
        _ => new(StateOf(failure), Refusal.Of(failure, Operation.QueryData, logger).Message),
    };

    public static int HttpStatusOf(Exception failure) => failure is SqlStateException or OperationCanceledException
        ? StatusCodes.Status400BadRequest
        : Refusal.Of(failure, Operation.QueryData, NullLogger.Instance).Status;

    private static string StateOf(Exception failure) => failure switch
    {
        TableException known => SqlStates.Of(known),
        NotSignedInException => SqlState.InvalidPassword,
        _ => SqlState.InternalError,
    };
}
