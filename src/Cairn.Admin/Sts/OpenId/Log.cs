using Microsoft.Extensions.Logging;

namespace Cairn.Admin.Sts.OpenId;

/// <summary>Events of identity providers.</summary>
internal static partial class Log
{
    [LoggerMessage(
        8200,
        LogLevel.Warning,
        "Cannot fetch the identity provider's keys ({Reason}): only tokens signed with a cached key can be used to sign in")]
    public static partial void IsAway(ILogger logger, string reason);

    [LoggerMessage(8201, LogLevel.Information, "The identity provider at {Address} is responding again")]
    public static partial void Answers(ILogger logger, string address);
}
