using Microsoft.Extensions.Logging;

namespace Cairn.Server.Startup;

/// <summary>Log messages about startup work. Event ids from 9140.</summary>
internal static partial class StartupLog
{
    [LoggerMessage(9140, LogLevel.Information, "Initialized {Item}")]
    public static partial void Initialized(ILogger logger, string item);
}
