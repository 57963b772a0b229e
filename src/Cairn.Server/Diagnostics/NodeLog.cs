using Cairn.Admin.Status;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace Cairn.Server.Diagnostics;

/// <summary>The log of a node: on standard error, so that standard output carries only the start-up summary.</summary>
internal static class NodeLog
{
    /// <summary>The latest entries of this process, for the admin API.</summary>
    public static RecentLog Recent { get; } = new(TimeProvider.System);

    public static ILoggerFactory Open(LogLevel least, bool isJson) => LoggerFactory.Create(builder =>
    {
        builder.AddFilter(level => level >= (Recent.ChangedLevel ?? least)).AddProvider(Recent);

        // Kestrel tells every connection that a client dropped; that is the client's business.
        builder.AddFilter("Microsoft", level => level >= LogLevel.Warning && level >= (Recent.ChangedLevel ?? least));
        builder.AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        if (isJson)
        {
            builder.AddJsonConsole(json =>
            {
                json.UseUtcTimestamp = true;
                json.TimestampFormat = "O";
            });
        }
        else
        {
            builder.AddSimpleConsole(plain =>
            {
                plain.SingleLine = true;
                plain.ColorBehavior = LoggerColorBehavior.Disabled;
                plain.UseUtcTimestamp = true;
                plain.TimestampFormat = "yyyy-MM-dd HH:mm:ss.fff ";
            });
        }
    });
}
