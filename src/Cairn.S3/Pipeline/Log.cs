using Microsoft.Extensions.Logging;

namespace Cairn.S3.Pipeline;

/// <summary>Events of requests. Requests themselves are traces, not log lines.</summary>
internal static partial class Log
{
    [LoggerMessage(8000, LogLevel.Error, "Request {RequestId} ({Operation}) failed")]
    public static partial void RequestFailed(
        ILogger logger, Exception exception, string requestId, string operation);

    [LoggerMessage(8001, LogLevel.Warning, "Request {RequestId} could not read the data of an object")]
    public static partial void DataUnavailable(ILogger logger, Exception exception, string requestId);
}
