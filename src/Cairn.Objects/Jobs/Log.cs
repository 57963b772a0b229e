using Cairn.Objects.Checks;
using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Jobs;

/// <summary>What background work tells an operator. Event ids from 4200.</summary>
internal static partial class Log
{
    [LoggerMessage(4200, LogLevel.Warning, "Job {Job} failed and will be retried until it succeeds: {Reason}")]
    public static partial void JobFails(ILogger logger, Exception failure, string job, string reason);

    [LoggerMessage(4201, LogLevel.Information, "Job {Job} recovered after {Failures} failures")]
    public static partial void JobRecovered(ILogger logger, string job, int failures);

    [LoggerMessage(4202, LogLevel.Warning, "Job {Job} skipped {Record} and continues with the rest: {Reason}")]
    public static partial void RecordSetAside(ILogger logger, Exception failure, string job, string record, string reason);

    [LoggerMessage(4203, LogLevel.Warning, "Version {Version} of {Bucket}/{Key} has corrupt content ({Verdict}). Upload it again.")]
    public static partial void VersionDamaged(ILogger logger, string bucket, string key, string version, ContentVerdict verdict);

    [LoggerMessage(4204, LogLevel.Warning, "The content of version {Version} of {Bucket}/{Key} could not be verified ({Verdict})")]
    public static partial void VersionNotCompared(ILogger logger, string bucket, string key, string version, ContentVerdict verdict);
}
