using Microsoft.Extensions.Logging;

namespace Cairn.Admin.Sts.OpenId;

/// <summary>Events of identity providers.</summary>
internal static partial class Log
{
    [LoggerMessage(
        8200,
        LogLevel.Warning,
        "Cannot fetch the identity provider's keys ({Reason}): tokens signed with a key that is not cached cannot be used to sign in")]
    public static partial void IsAway(ILogger logger, string reason);

    [LoggerMessage(8201, LogLevel.Information, "The identity provider at {Address} is responding again")]
    public static partial void Answers(ILogger logger, string address);
}
