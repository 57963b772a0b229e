using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Formation;

/// <summary>What the formation of the store tells an operator. Event ids from 4000.</summary>
internal static partial class Log
{
    [LoggerMessage(4000, LogLevel.Information, "Waiting for {What}")]
    public static partial void Waiting(ILogger logger, string what);

    [LoggerMessage(4001, LogLevel.Information, "Applied layout {Epoch}, which has {Drives} new drives")]
    public static partial void LayoutTaken(ILogger logger, long epoch, int drives);

    [LoggerMessage(
        4002,
        LogLevel.Information,
        "{Drives} drives of this node are not part of the store. An administrator can add them: see cairn admin layout plan")]
    public static partial void DrivesProposed(ILogger logger, int drives);

    [LoggerMessage(
        4003,
        LogLevel.Warning,
        "This node cannot record its drives in {File}: {Reason}. If the node ever starts with no drive mounted, it will create a new, "
            + "empty store. Set --credentials-file to a file in a writable folder outside the drives.")]
    public static partial void DrivesNotRemembered(ILogger logger, string file, string reason);
}
