using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Healing;

/// <summary>The log events of healing.</summary>
internal static partial class Log
{
    [LoggerMessage(4210, LogLevel.Warning, "Several drives had index damage among the {Range}. Cairn restores all that is left, but "
        + "cannot prove that nothing was lost. The verdict names the range until you give it up.")]
    public static partial void RestoredWithoutProof(ILogger logger, string range);
}
