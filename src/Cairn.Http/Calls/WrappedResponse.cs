using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.Http.Calls;

/// <summary>Sends the body of a response through a writer that wraps the inner feature's writer.</summary>
public sealed class WrappedResponse(IHttpResponseBodyFeature inner, PipeWriter writer) : IHttpResponseBodyFeature
{
    private Stream? _stream;

    public PipeWriter Writer => writer;

    public Stream Stream => _stream ??= writer.AsStream(leaveOpen: true);

    public Task StartAsync(CancellationToken cancellationToken = default) => inner.StartAsync(cancellationToken);

    public Task CompleteAsync() => inner.CompleteAsync();

    public void DisableBuffering() => inner.DisableBuffering();

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        SendFileFallback.SendFileAsync(Stream, path, offset, count, cancellationToken);
}
