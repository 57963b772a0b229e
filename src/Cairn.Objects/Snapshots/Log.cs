using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Snapshots;

/// <summary>What the log says about drives that were restored from a snapshot. Event ids from 4700.</summary>
internal static partial class Log
{
    [LoggerMessage(
        4700,
        LogLevel.Warning,
        "Drive {Name} went back in time, as after a restore from a snapshot: it is at mark {Found}, but another drive has seen it at "
            + "mark {Expected}. It is not used until it is rebuilt.")]
    public static partial void Restored(ILogger logger, string name, long found, long expected);

    [LoggerMessage(
        4701,
        LogLevel.Warning,
        "Drive {Name} keeps its old contents and stays offline, because {Obstacle}. Bring the other drives back. If you restored "
            + "the whole store, stop the node and run 'cairn drive accept --accept-losses' with its drives.")]
    public static partial void RebuildWaits(ILogger logger, string name, string obstacle);

    [LoggerMessage(4702, LogLevel.Information, "Drive {Name}: the other drives hold everything, so it is emptied and rebuilt")]
    public static partial void Emptied(ILogger logger, string name);
}
