using Microsoft.Extensions.Logging;

namespace Cairn.Server.Conversion;

/// <summary>Log messages about the conversion of MinIO's drives. Event ids from 9170.</summary>
internal static partial class ConversionLog
{
    [LoggerMessage(9170, LogLevel.Information, "{Status}")]
    public static partial void Status(ILogger logger, string status);

    [LoggerMessage(9171, LogLevel.Warning, "{Warning}")]
    public static partial void Warning(ILogger logger, string warning);

    [LoggerMessage(9172, LogLevel.Error, "Not converted: {Problem}")]
    public static partial void NotConverted(ILogger logger, string problem);

    [LoggerMessage(
        9173,
        LogLevel.Information,
        "These drives were converted on {Finished:u} and still hold MinIO's files. To go back, stop Cairn and start MinIO as before. "
            + "MinIO will not have anything that was written to Cairn. To free the space instead, see 'cairn drive remove-minio --help'.")]
    public static partial void RollbackIsPossible(ILogger logger, DateTimeOffset finished);
}
