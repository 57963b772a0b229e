using Cairn.Http.Errors;
using Cairn.S3.Pipeline;
using Cairn.S3.Requests;

namespace Cairn.Admin.WebConsole;

/// <summary>The S3 API below /s3/ of the console's port, with answers that a browser can show safely.</summary>
internal sealed class ConsoleS3Endpoint(S3Endpoint inner) : IRequestEndpoint
{
    public bool UsesDrives => true;

    public S3Error? Route(S3Call call)
    {
        call.Response.OnStarting(static state => ObjectPreview.Protect((S3Call)state), call);
        return inner.Route(call);
    }

    public S3Error? Authorize(S3Call call) => inner.Authorize(call);

    public Task<S3Error?> RunAsync(S3Call call) => inner.RunAsync(call);

    public S3Error Complete(S3Call call, S3Error error) => inner.Complete(call, error);

    public Task WriteErrorAsync(S3Call call, S3Error error) => inner.WriteErrorAsync(call, error);
}
