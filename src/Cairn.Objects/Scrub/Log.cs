using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Scrub;

/// <summary>What the check of drives tells an operator. Event ids from 4100.</summary>
internal static partial class Log
{
    [LoggerMessage(4100, LogLevel.Information, "Drive {Name}: checked, {Bytes} bytes read, {Findings} damaged items found")]
    public static partial void Scrubbed(ILogger logger, string name, long bytes, long findings);
}
