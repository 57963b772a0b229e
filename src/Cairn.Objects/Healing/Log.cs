using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Healing;

/// <summary>The log events of healing.</summary>
internal static partial class Log
{
    [LoggerMessage(4210, LogLevel.Warning, "All drives had index damage among the {Range}. Every object there is restored. If all drives "
        + "lost the same record, a key with only a delete marker, an unfinished upload, or a change of tags or locks can be missing.")]
    public static partial void RestoredWithoutWitness(ILogger logger, string range);

    [LoggerMessage(4211, LogLevel.Warning, "All drives had index damage at {Key}. Its content is current, but check its tags.")]
    public static partial void TagsUnconfirmed(ILogger logger, string key);
}
