namespace Cairn.Client.S3;

/// <summary>Requests that have no typed method.</summary>
public sealed partial class S3Client
{
    /// <summary>Signs and sends any request, with the same retries and exceptions as the typed methods.</summary>
    /// <returns>A successful response, which the caller disposes. Only the content of an object is still to arrive.</returns>
    public Task<HttpResponseMessage> SendRequestAsync(S3Request request, CancellationToken cancellationToken) =>
        SendAsync(request, cancellationToken);
}
