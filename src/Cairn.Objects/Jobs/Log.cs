using Cairn.Objects.Checks;
using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Jobs;

/// <summary>What background work tells an operator. Event ids from 4200.</summary>
internal static partial class Log
{
    [LoggerMessage(4200, LogLevel.Warning, "Job {Job} fails and is tried again until it works: {Reason}")]
    public static partial void JobFails(ILogger logger, Exception failure, string job, string reason);

    [LoggerMessage(4201, LogLevel.Information, "Job {Job} works again, after {Failures} failures")]
    public static partial void JobRecovered(ILogger logger, string job, int failures);

    [LoggerMessage(4202, LogLevel.Warning, "Job {Job} leaves out {Record}, and goes on with the rest: {Reason}")]
    public static partial void RecordSetAside(ILogger logger, Exception failure, string job, string record, string reason);

    [LoggerMessage(4203, LogLevel.Warning, "Version {Version} of {Bucket}/{Key} holds wrong bytes ({Verdict}). Upload it again.")]
    public static partial void VersionDamaged(ILogger logger, string bucket, string key, string version, ContentVerdict verdict);

    [LoggerMessage(4204, LogLevel.Warning, "The content of version {Version} of {Bucket}/{Key} could not be verified ({Verdict})")]
    public static partial void VersionNotCompared(ILogger logger, string bucket, string key, string version, ContentVerdict verdict);
}
