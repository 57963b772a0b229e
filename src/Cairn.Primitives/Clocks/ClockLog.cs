using Microsoft.Extensions.Logging;

namespace Cairn.Primitives.Clocks;

/// <summary>Events of a node's clock.</summary>
internal static partial class ClockLog
{
    [LoggerMessage(3200, LogLevel.Warning, "The system clock has stepped by {Seconds:+0;-0} s")]
    public static partial void SystemClockStepped(ILogger logger, double seconds);

    [LoggerMessage(
        3201,
        LogLevel.Warning,
        "The system clock differs by {Seconds:+0;-0} s from most clocks of the cluster, so this node uses their time. Correct the clock.")]
    public static partial void SystemClockIgnored(ILogger logger, double seconds);

    [LoggerMessage(3202, LogLevel.Information, "The system clock agrees with most clocks of the cluster, and this node uses it again")]
    public static partial void SystemClockUsed(ILogger logger);

    [LoggerMessage(
        3203,
        LogLevel.Warning,
        "The time has stepped forward by {Seconds:0} s. For {Hours} hours, this step ends no lock and deletes nothing. If the clock is "
            + "wrong, correct it before you restart this node. If it is right, wait or restart the node.")]
    public static partial void ExpiryDelayed(ILogger logger, double seconds, double hours);

    [LoggerMessage(
        3204,
        LogLevel.Warning,
        "The clock shows {Now:u}, but this store last recorded the time {Recorded:u}. Locks and lifecycle rules do not expire by this "
            + "clock. If it is wrong, correct it. If it is right, run: cairn admin clock confirm")]
    public static partial void ExpiryHeld(ILogger logger, DateTimeOffset now, DateTimeOffset recorded);

    [LoggerMessage(
        3205,
        LogLevel.Warning,
        "The time has stepped back by {Seconds:0} s. For {Hours} hours, default retentions count from the former time. If the clock is "
            + "wrong, correct it before you restart this node. If it is right, wait or restart the node.")]
    public static partial void RetentionExtended(ILogger logger, double seconds, double hours);

    [LoggerMessage(
        3206,
        LogLevel.Warning,
        "The clock shows {Now:u}, but this store has already seen the time {Floor:u}, from which default retentions count. If the clock "
            + "is wrong, correct it. If it is right, run: cairn admin clock confirm")]
    public static partial void ClockBehind(ILogger logger, DateTimeOffset now, DateTimeOffset floor);
}
