using Microsoft.Extensions.Logging;

namespace Cairn.Admin.Minio;

/// <summary>Events of MinIO's admin API.</summary>
internal static partial class Log
{
    [LoggerMessage(8210, LogLevel.Warning, "The policy {Name} allows less in Cairn than in MinIO. {Differences}")]
    public static partial void PolicyDiffers(ILogger logger, string name, string differences);
}
