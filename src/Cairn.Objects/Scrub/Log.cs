using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Scrub;

/// <summary>What the check of drives tells an operator. Event ids from 4100.</summary>
internal static partial class Log
{
    [LoggerMessage(4100, LogLevel.Information, "Drive {Name}: checked, {Bytes} bytes read, {Findings} damaged items found")]
    public static partial void Scrubbed(ILogger logger, string name, long bytes, long findings);

    [LoggerMessage(4110, LogLevel.Warning, "Drive {Name}: repaired the damaged files {Paths}. Replace the drive if this repeats.")]
    public static partial void DocumentsRepaired(ILogger logger, string name, IReadOnlyList<string> paths);
}
