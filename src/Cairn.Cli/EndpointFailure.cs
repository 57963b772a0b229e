using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Client.S3.Wire;

namespace Cairn.Cli;

/// <summary>Says why an endpoint cannot be used, and which option helps.</summary>
/// <remarks>
/// Purpose: the framework tells of TLS only that the connection failed. The usual causes are few: a private certificate, and
/// http where the server speaks https, or the other way round.
/// </remarks>
internal static class EndpointFailure
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    public static string Describe(S3ClientOptions target, Exception failure, string option = "--endpoint")
    {
        bool isSecure = target.Endpoint.Scheme == Uri.UriSchemeHttps;
        string cause = failure.GetBaseException().Message;
        if (failure.InnerException is CertificateException)
        {
            return $"{cause}, or accept any certificate with --insecure";
        }

        return isSecure switch
        {
            true when failure is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
                $"the server does not use TLS on this port ({cause}); try {option} {With(target.Endpoint, Uri.UriSchemeHttp)}",
            false when IsUnexplained(failure) && SpeaksTls(target) =>
                $"the server uses TLS on this port; use {option} {With(target.Endpoint, Uri.UriSchemeHttps)}",
            _ => cause,
        };
    }

    // What a server of TLS does with a plain request: it hangs up, or says "bad request" without an error of S3.
    private static bool IsUnexplained(Exception failure) => failure
        is HttpRequestException
        {
            HttpRequestError: HttpRequestError.ResponseEnded or HttpRequestError.InvalidResponse or HttpRequestError.Unknown,
        }
        or S3Exception { Status: HttpStatusCode.BadRequest, Code: nameof(HttpStatusCode.BadRequest) }
        or AdminException { Status: HttpStatusCode.BadRequest, Code: nameof(HttpStatusCode.BadRequest) };

    private static bool SpeaksTls(S3ClientOptions target)
    {
        // Nothing is sent but the greeting, so that any certificate will do.
        var asSecure = target with { Endpoint = With(target.Endpoint, Uri.UriSchemeHttps), AcceptsAnyCertificate = true };
        try
        {
            using WireConnection connection = WireConnection.Open(asSecure, bucket: "", Patience);
            return true;
        }
        catch (Exception failure) when (failure is IOException or SocketException or AuthenticationException)
        {
            return false;
        }
    }

    private static Uri With(Uri endpoint, string scheme) => new($"{scheme}://{endpoint.Authority}");
}
