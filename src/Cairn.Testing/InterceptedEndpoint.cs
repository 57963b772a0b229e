using Cairn.Admin.Calls;
using Cairn.Http.Errors;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.Testing;

/// <summary>Wraps a protocol of the production pipeline, in order to record its requests and to apply faults to them.</summary>
internal sealed class InterceptedEndpoint(IRequestEndpoint inner, FaultList faults) : IRequestEndpoint
{
    public bool IsSignedInBody => inner.IsSignedInBody;

    public bool UsesDrives => inner.UsesDrives;

    public S3Error? Route(S3Call call)
    {
        GetRequest(call).Begin(call);
        return inner.Route(call);
    }

    public S3Error? Authorize(S3Call call) => inner.Authorize(call);

    public async Task<S3Error?> RunAsync(S3Call call)
    {
        if (call.Row is AdminOperation { Action: "admin:ServiceRestart" })
        {
            return S3Error.NotImplemented.Because("A test server cannot restart. Call ResetAsync to start again with an empty store.");
        }

        if (faults.TryTake(call) is { } fault && await GetRequest(call).ApplyAsync(fault) is { } error)
        {
            return error;
        }

        return await inner.RunAsync(call);
    }

    public S3Error Complete(S3Call call, S3Error error) => inner.Complete(call, error);

    public Task WriteErrorAsync(S3Call call, S3Error error) => inner.WriteErrorAsync(call, error);

    private static InterceptedRequest GetRequest(S3Call call) => call.Http.Features.GetRequiredFeature<InterceptedRequest>();
}
