using System.Xml;
using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Cli.Remote;

/// <summary>The expected failures of the requests that commands send.</summary>
internal static class RemoteCall
{
    /// <summary>Whether a server caused the failure, by its response or by not responding.</summary>
    public static bool IsServerFailure(Exception failure) => failure
        is S3Exception or AdminException or HttpRequestException or IOException or InvalidDataException or XmlException
        or TimeoutException or OperationCanceledException;
}
