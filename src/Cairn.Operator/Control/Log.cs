using Cairn.Operator.Resources;
using Microsoft.Extensions.Logging;

namespace Cairn.Operator.Control;

internal static partial class Log
{
    [LoggerMessage(Message = "{Key}: {Reason}: {Text}")]
    public static partial void Recorded(ILogger logger, LogLevel level, ResourceKey key, string reason, string text);

    [LoggerMessage(LogLevel.Warning, "{Key} cannot be read or updated, and will be retried. {Problem}")]
    public static partial void PassFailed(ILogger logger, ResourceKey key, string problem);

    [LoggerMessage(LogLevel.Warning, "The watch of {Plural} failed, and will be retried. {Problem}")]
    public static partial void WatchFailed(ILogger logger, string plural, string problem);

    [LoggerMessage(
        LogLevel.Warning,
        "{Store} cannot be checked for the keys and roles of deleted resources, and will be retried. {Problem} "
            + "If the store no longer exists, delete its resource, and the Secret {Space}/{Secret}.")]
    public static partial void SweepFailed(
        ILogger logger, ResourceKey store, string problem, string space, string secret);

    [LoggerMessage(LogLevel.Information, "Revoked access that {Key} has left behind.")]
    public static partial void Revoked(ILogger logger, ResourceKey key);

    [LoggerMessage(LogLevel.Warning, "The lease cannot be read or updated. {Problem}")]
    public static partial void LeaseFailed(ILogger logger, string problem);

    [LoggerMessage(LogLevel.Information, "Waiting for the lease {Space}/{Name} as {Identity}.")]
    public static partial void Waiting(ILogger logger, string space, string name, string identity);

    [LoggerMessage(LogLevel.Information, "This process is now the leader.")]
    public static partial void Leading(ILogger logger);

    [LoggerMessage(LogLevel.Information, "This process is no longer the leader.")]
    public static partial void StoppedLeading(ILogger logger);
}
