using System.Xml;
using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Cli.Remote;

/// <summary>The timeout and the expected failures of the requests that mirror and backup send.</summary>
internal static class RemoteCall
{
    /// <summary>The time limit for one request. Without it, a server that hangs would stop a command forever.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    /// <summary>Returns a token source that is canceled with the given token, or after <see cref="Timeout"/>.</summary>
    public static CancellationTokenSource StartTimeout(CancellationToken cancellationToken)
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Timeout);
        return limit;
    }

    /// <summary>Whether a server caused the failure, by its response or by not responding.</summary>
    public static bool IsServerFailure(Exception failure) => failure
        is S3Exception or AdminException or HttpRequestException or IOException or InvalidDataException or XmlException
        or TimeoutException or OperationCanceledException;
}
