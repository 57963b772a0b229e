using Cairn.Http.Errors;
using Cairn.Tables;
using Cairn.TablesApi.Access;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Cairn.TablesApi.Calls;

/// <summary>What a caller hears of a failure.</summary>
/// <param name="Status">An HTTP status; gRPC translates it.</param>
/// <param name="Message">Cause and way out.</param>
/// <param name="Position">The offset of the mistake in a statement, where it is known.</param>
internal sealed record Refusal(int Status, string Message, int? Position = null)
{
    /// <summary>Translates a failure, and logs those that an operator has to look at.</summary>
    public static Refusal Of(Exception failure, Operation? operation, ILogger logger)
    {
        Refusal refusal = failure switch
        {
            TableException known => new(StatusOf(known.Error), known.Message, known.Position),
            NotSignedInException => new(StatusCodes.Status401Unauthorized, failure.Message),
            S3Exception store => new(store.Error.Status, store.Error.Message),
            BadHttpRequestException bad => new(bad.StatusCode, bad.Message),
            OutOfMemoryException => new(
                StatusCodes.Status503ServiceUnavailable, "The node ran out of memory. Send less data at a time, or add memory."),
            _ => new(StatusCodes.Status500InternalServerError, "The request failed unexpectedly. See the node's log for the cause."),
        };
        if (refusal.Status == StatusCodes.Status500InternalServerError || failure is OutOfMemoryException)
        {
            Log.RequestFailed(logger, failure, operation?.ToString());
        }

        return refusal;
    }

    private static int StatusOf(TableError error) => error switch
    {
        TableError.Invalid or TableError.Stopped => StatusCodes.Status400BadRequest,
        TableError.Forbidden => StatusCodes.Status403Forbidden,
        TableError.NotFound => StatusCodes.Status404NotFound,
        TableError.Exists or TableError.Conflict => StatusCodes.Status409Conflict,
        TableError.Busy => StatusCodes.Status429TooManyRequests,
        TableError.Unavailable => StatusCodes.Status503ServiceUnavailable,
        _ => StatusCodes.Status500InternalServerError,
    };
}
