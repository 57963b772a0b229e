using Cairn.Http.Errors;
using Cairn.S3.Requests;

namespace Cairn.Admin.WebConsole;

/// <summary>Answers a request that was refused before anybody looked at it, in the words of its protocol.</summary>
public sealed class RefusedEndpoint(IRequestEndpoint refused, S3Error error) : IRequestEndpoint
{
    public S3Error? Route(S3Call call) => error;

    public S3Error? Authorize(S3Call call) => error;

    public Task<S3Error?> RunAsync(S3Call call) => Task.FromResult<S3Error?>(error);

    public Task WriteErrorAsync(S3Call call, S3Error error) => refused.WriteErrorAsync(call, error);
}
