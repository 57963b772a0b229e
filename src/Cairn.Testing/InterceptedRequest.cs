using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.Testing;

/// <summary>Applies a fault to one request, and records the request.</summary>
/// <remarks>Invariants: the request is recorded once, and before the client can see its outcome.</remarks>
internal sealed class InterceptedRequest(HttpContext context, RequestLog? log)
{
    private S3Call? _unrecorded;
    private S3Fault? _fault;
    private CutWriter? _cut;

    public void Begin(S3Call call)
    {
        _unrecorded = call;
        context.Response.OnStarting(() =>
        {
            Record(context.Response.StatusCode);
            return Task.CompletedTask;
        });
    }

    /// <returns>The error to respond with, or null if the operation should run.</returns>
    public async Task<S3Error?> ApplyAsync(S3Fault fault)
    {
        _fault = fault;
        await Task.Delay(fault.DelayTime, context.RequestAborted);
        if (fault.Disconnects)
        {
            Record(statusCode: 0);
            context.Abort();
            return S3Error.ClientDisconnected;
        }

        if (fault.BodyLimitBytes is { } limit)
        {
            IHttpResponseBodyFeature body = context.Features.GetRequiredFeature<IHttpResponseBodyFeature>();
            _cut = new CutWriter(body.Writer, limit);
            context.Features.Set<IHttpResponseBodyFeature>(new WrappedResponse(body, _cut));
        }

        return fault.Response;
    }

    /// <exception cref="IOException">The body was cut. The exception is meant for Kestrel.</exception>
    public async Task EndAsync()
    {
        Record(context.RequestAborted.IsCancellationRequested ? 0 : context.Response.StatusCode);
        if (_cut is { HasDiscarded: true })
        {
            // After an exception, Kestrel sends what was written and then closes the connection. An abort could lose those bytes.
            await _cut.FlushAsync();
            throw new IOException("An injected fault has cut the body of this response.");
        }
    }

    private void Record(int statusCode)
    {
        if (Interlocked.Exchange(ref _unrecorded, null) is { } call)
        {
            log?.Add(new RecordedRequest(call, statusCode, _fault));
        }
    }
}
