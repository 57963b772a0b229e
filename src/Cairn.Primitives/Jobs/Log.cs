using Microsoft.Extensions.Logging;

namespace Cairn.Primitives.Jobs;

/// <summary>The log events of background jobs.</summary>
internal static partial class Log
{
    [LoggerMessage(4200, LogLevel.Warning, "Job {Job} failed and will be retried until it succeeds: {Reason}")]
    public static partial void JobFails(ILogger logger, Exception failure, string job, string reason);

    [LoggerMessage(4201, LogLevel.Information, "Job {Job} recovered after {Failures} failures")]
    public static partial void JobRecovered(ILogger logger, string job, int failures);

    [LoggerMessage(4202, LogLevel.Warning, "Job {Job} skipped {Record} and continues with the rest: {Reason}")]
    public static partial void RecordSetAside(ILogger logger, Exception failure, string job, string record, string reason);
}
