using Cairn.Objects.Sites;
using Microsoft.Extensions.Logging;

namespace Cairn.Federation;

internal static partial class Log
{
    [LoggerMessage(8001, LogLevel.Information, "Site {Site} is {State}")]
    public static partial void SiteChanged(ILogger logger, string site, string state);

    [LoggerMessage(8002, LogLevel.Warning, "{Work} failed and will be retried: {Problem}")]
    public static partial void WorkFails(ILogger logger, string work, string problem);

    [LoggerMessage(8003, LogLevel.Information, "{Work} is no longer failing")]
    public static partial void WorkGoesOn(ILogger logger, string work);

    [LoggerMessage(8004, LogLevel.Error, "{Work} failed with an unexpected error and will be retried")]
    public static partial void WorkBroke(ILogger logger, Exception failure, string work);

    [LoggerMessage(8005, LogLevel.Information, "Resync from site {Site} is complete: {Changed} versions were updated")]
    public static partial void Compared(ILogger logger, string site, long changed);

    [LoggerMessage(
        8006,
        LogLevel.Warning,
        "This site's data is older than what the other sites last saw here, which happens after a restore from a backup. "
        + "Old objects that the other sites lack will be moved to the conflict log")]
    public static partial void Restored(ILogger logger);

    [LoggerMessage(8007, LogLevel.Information, "Restored the lost data of {Version} from site {Site}")]
    public static partial void Repaired(ILogger logger, SlotName version, string site);
}
