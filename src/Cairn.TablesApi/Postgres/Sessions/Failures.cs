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

    private static string StateOf(Exception failure) => (failure as TableException)?.Error switch
    {
        null when failure is NotSignedInException => SqlState.InvalidPassword,
        TableError.Invalid when failure.Message.StartsWith("Parser", StringComparison.Ordinal) => SqlState.SyntaxError,
        TableError.Invalid when failure.Message.StartsWith("Conversion", StringComparison.Ordinal) => SqlState.DataException,
        TableError.Invalid => SqlState.InvalidStatement,
        TableError.NotFound => SqlState.UndefinedTable,
        TableError.Exists when failure.Message.StartsWith("Duplicate key", StringComparison.Ordinal) => SqlState.UniqueViolation,
        TableError.Exists => SqlState.DuplicateTable,
        // This is not serialization_failure, because clients would then repeat the statements that are already committed.
        TableError.Conflict => SqlState.ObjectInUse,
        TableError.Forbidden => SqlState.InsufficientPrivilege,
        TableError.Busy => SqlState.InsufficientResources,
        TableError.Stopped => SqlState.Canceled,
        TableError.Unavailable => SqlState.SystemError,
        _ => SqlState.InternalError,
    };
}
