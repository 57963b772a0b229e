using Cairn.Objects.Layout;
using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Rebalance;

/// <summary>The log lines about changes of the erasure code. Event IDs start at 4300.</summary>
internal static partial class Log
{
    [LoggerMessage(4300, LogLevel.Information, "The erasure code is changing from {Old} to {New}: {Stage}")]
    public static partial void StageBegan(ILogger logger, ErasureCode old, ErasureCode @new, string stage);

    [LoggerMessage(
        4301,
        LogLevel.Information,
        "The erasure code has changed to {New}. This node re-encoded {Objects} versions and parts with {Bytes} bytes")]
    public static partial void CodeChanged(ILogger logger, ErasureCode @new, long objects, long bytes);

    [LoggerMessage(4302, LogLevel.Information, "The change of the erasure code is waiting for {Obstacle}")]
    public static partial void ChangeWaits(ILogger logger, string obstacle);

    [LoggerMessage(
        4303,
        LogLevel.Error,
        "{Name} cannot be re-encoded because too few of its shards are left. Restore it from a backup, or delete it")]
    public static partial void CannotRecode(ILogger logger, string name);
}
