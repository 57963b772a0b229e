using Microsoft.Extensions.Logging;

namespace Cairn.Http.Hosting;

internal static partial class Log
{
    [LoggerMessage(9031, LogLevel.Information, "Read the certificate {File}; valid until {NotAfter:u}")]
    public static partial void CertificateRead(ILogger logger, string file, DateTimeOffset notAfter);

    [LoggerMessage(9032, LogLevel.Error, "The previous certificate remains in use: {Reason}")]
    public static partial void CertificateUnreadable(ILogger logger, string reason);
}
