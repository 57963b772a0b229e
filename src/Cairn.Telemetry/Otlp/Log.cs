using Microsoft.Extensions.Logging;

namespace Cairn.Telemetry.Otlp;

/// <summary>Events of the export by OTLP.</summary>
internal static partial class Log
{
    [LoggerMessage(
        8750,
        LogLevel.Warning,
        "The OTLP collector is not accepting {Signal}: {Problem}. Check that --otlp-endpoint points to its HTTP port, usually 4318")]
    public static partial void CollectorFails(ILogger logger, string signal, string problem);

    [LoggerMessage(8751, LogLevel.Information, "The OTLP collector is accepting {Signal} again")]
    public static partial void CollectorIsBack(ILogger logger, string signal);
}
