using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Diagnostics;

/// <summary>What the host tells an operator. Event ids from 9000.</summary>
internal static partial class Log
{
    [LoggerMessage(9000, LogLevel.Information, "Erasure coding and checksums have passed their self-test ({Kernels})")]
    public static partial void KernelsChecked(ILogger logger, string kernels);

    [LoggerMessage(9001, LogLevel.Information, "Drive {Name} is {State}")]
    public static partial void DriveJoined(ILogger logger, string name, DriveState state);

    [LoggerMessage(9002, LogLevel.Warning, "Drive {Name} is {State}: {Problem}")]
    public static partial void DriveLeft(ILogger logger, string name, DriveState state, string problem);

    [LoggerMessage(9003, LogLevel.Information, "Stopping: waiting up to {Seconds} s for requests in flight")]
    public static partial void Draining(ILogger logger, double seconds);

    [LoggerMessage(9012, LogLevel.Information, "Leaving: serving for another {Seconds} s while others are notified")]
    public static partial void Leaving(ILogger logger, double seconds);

    [LoggerMessage(
        9071,
        LogLevel.Warning,
        "The drive at {Name} is unresponsive and could not be closed. The other drives are closed and can be used. This process "
            + "exits when the device responds")]
    public static partial void DriveHangs(ILogger logger, string name);

    [LoggerMessage(9004, LogLevel.Information, "Stopped: the drives are closed")]
    public static partial void Stopped(ILogger logger);

    [LoggerMessage(9005, LogLevel.Information, "Drive {Name}: healing began ({Activity})")]
    public static partial void Healing(ILogger logger, string name, HealActivity activity);

    [LoggerMessage(
        9006,
        LogLevel.Information,
        "Drive {Name}: healed and verified in {Seconds:F1} s (records: {Objects}, bytes of shards: {Bytes})")]
    public static partial void Healed(ILogger logger, string name, long objects, long bytes, double seconds);

    [LoggerMessage(
        9016,
        LogLevel.Information,
        "Drive {Name}: rebuilt with {Objects} values. It counts toward quorums in {Seconds:F0} s, after {Reason}")]
    public static partial void HealingWaits(ILogger logger, string name, long objects, double seconds, string reason);

    [LoggerMessage(9017, LogLevel.Warning, "Drive {Name}: repaired damaged or missing data of {Object}")]
    public static partial void Repaired(ILogger logger, string name, string @object);

    [LoggerMessage(
        9008,
        LogLevel.Warning,
        "Drive {Name}: its index is damaged. It will be repaired automatically, and keeps all readable records")]
    public static partial void IndexDamaged(ILogger logger, string name);

    [LoggerMessage(
        9013,
        LogLevel.Warning,
        "Drive {Name} is full: it has too little free space or too few inodes for new data, but still serves reads")]
    public static partial void DriveFull(ILogger logger, string name);

    [LoggerMessage(9014, LogLevel.Warning, "Drive {Name} is skipped ({Reason}): it is used only when a quorum needs it")]
    public static partial void DriveAside(ILogger logger, string name, AsideReason reason);

    [LoggerMessage(9015, LogLevel.Information, "Drive {Name} is responsive again and back in normal use")]
    public static partial void DriveTakenBack(ILogger logger, string name);

    [LoggerMessage(9020, LogLevel.Warning, "{Sentence}")]
    public static partial void Ignored(ILogger logger, string sentence);

    [LoggerMessage(EventId = 9030, Message = "{Sentence}")]
    public static partial void Identities(ILogger logger, LogLevel level, string sentence);

    [LoggerMessage(9033, LogLevel.Information, "Loaded the new root password from {File}")]
    public static partial void RootPasswordRead(ILogger logger, string file);

    [LoggerMessage(9034, LogLevel.Error, "The root password was not changed: {Reason}")]
    public static partial void RootPasswordUnreadable(ILogger logger, string reason);

    [LoggerMessage(9035, LogLevel.Warning, "The web console is not available on this node. {Reason}")]
    public static partial void NoConsole(ILogger logger, string reason);

    [LoggerMessage(9036, LogLevel.Warning, "Erased the drive at {Path}, because --erase-drives lists it")]
    public static partial void DriveErased(ILogger logger, string path);

    [LoggerMessage(9010, LogLevel.Information, "Cannot determine yet which of the listed nodes this one is: {Reason}")]
    public static partial void NodeUnknown(ILogger logger, string reason);

    [LoggerMessage(7008, LogLevel.Information, "Leaving: reporting unhealthy and serving for another {Seconds} s")]
    public static partial void TablesLeaving(ILogger logger, double seconds);

    [LoggerMessage(9040, LogLevel.Information, "The only node of the store was renamed from \"{Former}\" to \"{Name}\"")]
    public static partial void NodeRenamed(ILogger logger, string former, string name);

    [LoggerMessage(
        9041,
        LogLevel.Warning,
        "This node serves no tables, because a node of a cluster does so only on request. If you use tables, set "
            + "CAIRN_TABLES=on and restart the node.")]
    public static partial void TablesOffInCluster(ILogger logger);

    [LoggerMessage(
        9042,
        LogLevel.Warning,
        "Stalled clients were disconnected, because other requests need their memory or connections: {Count}. "
            + "If this recurs, give the node more memory, or lower the concurrency of your clients.")]
    public static partial void StalledClientsDisconnected(ILogger logger, int count);
}
