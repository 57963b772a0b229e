using Cairn.Primitives.Ids;
using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Formation;

/// <summary>What the formation of the store tells an operator. Event ids from 4000.</summary>
internal static partial class Log
{
    [LoggerMessage(4000, LogLevel.Information, "Waiting for {What}")]
    public static partial void Waiting(ILogger logger, string what);

    [LoggerMessage(EventId = 4001, Message = "The layout has changed (epoch {Epoch}, new drives: {Drives})")]
    public static partial void LayoutTaken(ILogger logger, LogLevel level, long epoch, int drives);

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

    [LoggerMessage(
        4004,
        LogLevel.Warning,
        "This node was started with the zone {Zone}, but the layout gives it {Present}, and the layout applies. Correct "
            + "--zone (CAIRN_ZONE), or move the node with: cairn admin layout apply --zone \"{Node}={Zone}\"")]
    public static partial void ZoneDiffers(ILogger logger, string zone, string present, string node);

    [LoggerMessage(
        4005,
        LogLevel.Warning,
        "{Setting}: EC:{Wanted} has no effect, because the erasure code was changed to {DataShards}+{ParityShards}. "
            + "Remove the setting.")]
    public static partial void ParityIgnored(ILogger logger, string setting, int wanted, int dataShards, int parityShards);

    [LoggerMessage(
        4008,
        LogLevel.Warning,
        "The layout in {Drive}/documents was missing or damaged, and is recreated. The store's ID is now {Store}. If a backup "
            + "refuses that ID, choose a different --backup-to. Secrets that were lost with that folder cannot be recreated.")]
    public static partial void LayoutRecreated(ILogger logger, string drive, DeploymentId store);

    [LoggerMessage(
        4010, LogLevel.Information, "An operator has re-formed the cluster from {Survivors}, and replaced {Replacements}")]
    public static partial void Reformed(
        ILogger logger, IReadOnlyList<string> survivors, IReadOnlyList<string> replacements);
}
