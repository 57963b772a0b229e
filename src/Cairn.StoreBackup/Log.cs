using Microsoft.Extensions.Logging;

namespace Cairn.StoreBackup;

internal static partial class Log
{
    [LoggerMessage(8501, LogLevel.Information, "{Task} succeeded (versions: {Versions}, bytes: {Bytes})")]
    public static partial void TaskSucceeded(ILogger logger, string task, long versions, long bytes);

    [LoggerMessage(8502, LogLevel.Error, "{Task} failed and will be retried: {Problem}")]
    public static partial void TaskFailed(ILogger logger, string task, string problem);

    [LoggerMessage(8503, LogLevel.Error, "Backup: {Problem}")]
    public static partial void ItemFailed(ILogger logger, string problem);

    [LoggerMessage(8504, LogLevel.Information, "The restore is waiting for {Reason}")]
    public static partial void RestoreWaits(ILogger logger, string reason);

    [LoggerMessage(8505, LogLevel.Information, "Restoring the store to {Point} (versions so far: {Versions}, MiB: {Mebibytes})")]
    public static partial void Restoring(ILogger logger, string point, long versions, long mebibytes);

    [LoggerMessage(8506, LogLevel.Information, "This store has been restored to {Point}; --restore-from is no longer needed")]
    public static partial void Restored(ILogger logger, string point);

    [LoggerMessage(8507, LogLevel.Warning, "The restore was partial (missing items: {Count})")]
    public static partial void RestoredPartly(ILogger logger, long count);

    [LoggerMessage(8508, LogLevel.Information, "{Task} is in progress (keys: {Keys}, bytes: {Bytes})")]
    public static partial void TaskContinues(ILogger logger, string task, long keys, long bytes);

    [LoggerMessage(8509, LogLevel.Error, "{Task} ended with an unexpected error")]
    public static partial void UnexpectedFailure(ILogger logger, Exception failure, string task);

    [LoggerMessage(8511, LogLevel.Warning, "{Warning}")]
    public static partial void LaterRunMayBeLost(ILogger logger, string warning);
}
