using Cairn.Http.Errors;

namespace Cairn.S3.Requests;

/// <summary>A protocol that clients speak: S3, the admin API, MinIO's admin API.</summary>
/// <remarks>Concurrency: any number of requests.</remarks>
public interface IRequestEndpoint
{
    /// <summary>Only the body tells whether and how a request is signed: the protocol has it authenticated while it runs.</summary>
    bool IsSignedInBody => false;

    /// <summary>Its requests count as progress of clients, which background work must not slow down.</summary>
    bool UsesDrives => false;

    /// <summary>Finds out what a request asks for: its bucket and operation. Address and query are read already.</summary>
    S3Error? Route(S3Call call);

    /// <summary>
    /// Whether the signer may have it, and whether the request can be carried out at all. Called again when it turned out that more
    /// had to be loaded to decide.
    /// </summary>
    S3Error? Authorize(S3Call call);

    /// <summary>Carries out the operation, and answers unless there is an error.</summary>
    Task<S3Error?> RunAsync(S3Call call);

    /// <summary>Completes an error with what this protocol says beside code and message.</summary>
    S3Error Complete(S3Call call, S3Error error) => error;

    /// <summary>Writes the document of an error. Status and headers are set.</summary>
    Task WriteErrorAsync(S3Call call, S3Error error);
}
