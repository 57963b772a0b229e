using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Checks;

/// <summary>The log events of content verification.</summary>
internal static partial class Log
{
    [LoggerMessage(4203, LogLevel.Warning, "Version {Version} of {Bucket}/{Key} has corrupt content ({Verdict}). Upload it again.")]
    public static partial void VersionDamaged(ILogger logger, string bucket, string key, string version, ContentVerdict verdict);

    [LoggerMessage(4204, LogLevel.Warning, "The content of version {Version} of {Bucket}/{Key} could not be verified ({Verdict})")]
    public static partial void VersionNotCompared(ILogger logger, string bucket, string key, string version, ContentVerdict verdict);
}
