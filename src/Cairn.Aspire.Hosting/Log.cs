using Microsoft.Extensions.Logging;

namespace Cairn.Aspire.Hosting;

internal static partial class Log
{
    [LoggerMessage(39001, LogLevel.Information, "The S3 API is at {Endpoint}. Its data is in memory, and is lost when the AppHost stops. "
        + "Sign in to the console with the values of the parameters {UserParameter} and {PasswordParameter}.")]
    public static partial void Started(ILogger logger, Uri endpoint, string userParameter, string passwordParameter);

    [LoggerMessage(39002, LogLevel.Error, "Cairn could not start: {Reason}")]
    public static partial void StartFailed(ILogger logger, string reason, Exception failure);
}
