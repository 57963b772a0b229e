using Microsoft.Extensions.Logging;

namespace Cairn.Testing;

internal static partial class Log
{
    [LoggerMessage(Level = LogLevel.Error, Message = "Background work of the test server failed.")]
    public static partial void BackgroundWorkFailed(ILogger logger, Exception failure);
}
