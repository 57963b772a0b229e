using Microsoft.Extensions.Logging;

namespace Cairn.TablesApi.Calls;

internal static partial class Log
{
    [LoggerMessage(7001, LogLevel.Warning, "{Sentence}")]
    public static partial void Warned(ILogger logger, string sentence);

    [LoggerMessage(7002, LogLevel.Information, "{Sentence}")]
    public static partial void Noted(ILogger logger, string sentence);

    [LoggerMessage(7003, LogLevel.Warning, "Tables are not served on this port: {Reason}")]
    public static partial void PortTaken(ILogger logger, string reason);

    [LoggerMessage(7004, LogLevel.Warning, "Tables are waiting for their store to become available: {Reason}")]
    public static partial void Waiting(ILogger logger, string reason);

    [LoggerMessage(7005, LogLevel.Error, "Tables are not served: {Reason}")]
    public static partial void StoreRefused(ILogger logger, string reason);

    [LoggerMessage(7006, LogLevel.Warning, "{Step} failed and will be retried: {Reason}")]
    public static partial void StepFailed(ILogger logger, Exception? surprise, string step, string reason);

    [LoggerMessage(7007, LogLevel.Error, "A request for tables ({Operation}) failed")]
    public static partial void RequestFailed(ILogger logger, Exception failure, string? operation);

    [LoggerMessage(7020, LogLevel.Warning, "The PostgreSQL connection {ProcessId} of {User} ended without COMMIT, so "
        + "its changes to {Tables} were rolled back. To keep changes, the client must commit or use autocommit.")]
    public static partial void EndedUncommitted(ILogger logger, int processId, string user, string tables);
}
