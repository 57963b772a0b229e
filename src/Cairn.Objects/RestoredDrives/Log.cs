using Cairn.Primitives.Ids;
using Microsoft.Extensions.Logging;

namespace Cairn.Objects.RestoredDrives;

/// <summary>What the log says about drives that were restored from a snapshot. Event ids from 4700.</summary>
internal static partial class Log
{
    [LoggerMessage(
        4700,
        LogLevel.Warning,
        "Drive {Name} {Finding}: its history contradicts that of drive {Witness}. It keeps its data, but is not used.")]
    public static partial void Restored(ILogger logger, string name, string finding, DriveId witness);

    [LoggerMessage(4701, LogLevel.Warning, "{Obstacle}")]
    public static partial void RebuildWaits(ILogger logger, string obstacle);

    [LoggerMessage(
        4702, LogLevel.Information, "Drive {Name} has dropped its outdated entries. It keeps its shards and is rebuilt.")]
    public static partial void Pruned(ILogger logger, string name);

    [LoggerMessage(
        4703, LogLevel.Information, "Drive {Name} returns to service, because the finding against it has proved wrong.")]
    public static partial void Lifted(ILogger logger, string name);

    [LoggerMessage(4704, LogLevel.Information, "The accepted drive {Name} has been merged with the other drives.")]
    public static partial void Merged(ILogger logger, string name);

    [LoggerMessage(
        4710,
        LogLevel.Warning,
        "Drive {Name} has no space to repair its damaged index. The other drives hold all of its data, so the index is deleted "
            + "and the drive is rebuilt.")]
    public static partial void IndexIsSpare(ILogger logger, string name);
}
