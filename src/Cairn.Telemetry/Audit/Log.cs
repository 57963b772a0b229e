using Microsoft.Extensions.Logging;

namespace Cairn.Telemetry.Audit;

/// <summary>Events of the audit log itself.</summary>
internal static partial class Log
{
    [LoggerMessage(8100, LogLevel.Warning, "Audit records cannot be delivered to {Destination} ({Reason}). Retrying")]
    public static partial void CannotDeliver(ILogger logger, string destination, string reason);

    [LoggerMessage(8101, LogLevel.Information, "{Destination} is accepting audit records again")]
    public static partial void Delivers(ILogger logger, string destination);

    [LoggerMessage(
        8102, LogLevel.Error, "New audit records are being dropped: the backlog for {Destination} is full")]
    public static partial void LosingRecords(ILogger logger, string destination);

    [LoggerMessage(8103, LogLevel.Warning, "{Count} audit records for {Destination} were lost; new records are accepted again")]
    public static partial void LostRecords(ILogger logger, string destination, long count);

    [LoggerMessage(8104, LogLevel.Error, "{Count} audit records were lost: {Destination} did not accept them before shutdown")]
    public static partial void GivenUp(ILogger logger, string destination, long count);
}
