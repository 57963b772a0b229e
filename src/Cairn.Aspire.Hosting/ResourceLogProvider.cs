using Microsoft.Extensions.Logging;

namespace Cairn.Aspire.Hosting;

/// <summary>Sends all categories of the server's log to the log of its resource in the dashboard.</summary>
internal sealed class ResourceLogProvider(ILogger resourceLog) : ILoggerProvider
{
    public ILogger CreateLogger(string categoryName) => resourceLog;

    public void Dispose()
    {
        // Aspire owns the logger.
    }
}
