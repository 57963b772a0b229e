using Microsoft.Extensions.Logging;

namespace Cairn.Federation;

internal static partial class Log
{
    [LoggerMessage(8001, LogLevel.Information, "Site {Site} is {State}")]
    public static partial void SiteChanged(ILogger logger, string site, string state);

    [LoggerMessage(8002, LogLevel.Warning, "{Work} fails, and is tried again: {Problem}")]
    public static partial void WorkFails(ILogger logger, string work, string problem);

    [LoggerMessage(8003, LogLevel.Information, "{Work} goes on")]
    public static partial void WorkGoesOn(ILogger logger, string work);

    [LoggerMessage(8004, LogLevel.Error, "{Work} met a defect, and is tried again")]
    public static partial void WorkBroke(ILogger logger, Exception failure, string work);

    [LoggerMessage(8005, LogLevel.Information, "This site has everything that site {Site} holds: {Changed} versions were brought")]
    public static partial void Compared(ILogger logger, string site, long changed);

    [LoggerMessage(
        8006,
        LogLevel.Warning,
        "This site is older than the others remember it, as after a restore. Old objects that they lack go into the conflict log")]
    public static partial void Restored(ILogger logger);
}
