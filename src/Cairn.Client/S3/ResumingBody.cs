namespace Cairn.Client.S3;

/// <summary>The content of an object. If its connection breaks or stalls, a range request continues at the same byte.</summary>
/// <remarks>
/// Invariants: all bytes come from responses with the same ETag, so two versions of an object are never mixed.
/// Failure: a read that cannot be continued throws an <see cref="IOException"/>, and so does every later one.
/// </remarks>
internal sealed class ResumingBody : ResponseBody
{
    private readonly S3Client _client;
    private readonly S3ClientOptions _options;
    private readonly S3Request _request;
    private readonly string _eTag;
    private readonly long _end;
    private Stream _body;
    private long _position;
    private IOException? _failure;

    private ResumingBody(S3Client client, S3ClientOptions options, S3Request request, HttpResponseMessage response)
    {
        _client = client;
        _options = options;
        _request = request;
        _eTag = response.FindHeader("etag")!;
        _position = response.FindRangeStart();
        _end = _position + response.Content.Headers.ContentLength!.Value;
        _body = response.Content.ReadAsStream();
    }

    /// <summary>Makes the body of a response resume, unless it lacks the headers that identify its bytes.</summary>
    public static void Attach(S3Client client, S3ClientOptions options, S3Request request, HttpResponseMessage response)
    {
        if (response.Content.Headers.ContentLength > 0 && response.FindHeader("etag") is not null)
        {
            new ResumingBody(client, options, request, response).ReplaceContentOf(response);
        }
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // Only failures without a byte between them count toward the limit.
        RetryState? retries = null;
        while (_failure is null)
        {
            try
            {
                int length = await _body.ReadAsync(buffer, cancellationToken);
                _position += length;
                return length;
            }
            catch (IOException failure)
            {
                _failure = failure;
                retries ??= new RetryState(_options, canRepeat: true);
                if (await retries.TryBackOffAsync(failure, cancellationToken))
                {
                    await TryResumeAsync(cancellationToken);
                }
            }
        }

        throw new IOException($"the download broke off at byte {_position}: {_failure.Message}", _failure);
    }

    protected override void Dispose(bool disposing)
    {
        _body.Dispose();
        base.Dispose(disposing);
    }

    /// <summary>Clears the failure if the server sends the remaining bytes.</summary>
    private async Task TryResumeAsync(CancellationToken cancellationToken)
    {
        await _body.DisposeAsync();
        HttpResponseMessage response;
        try
        {
            response = await _client.SendWithRetriesAsync(_request.ForRange(_position, _end - 1), cancellationToken);
        }
        catch (Exception failure) when (failure is S3Exception or HttpRequestException)
        {
            _failure = new IOException(failure.Message, failure);
            return;
        }

        if (response.FindHeader("etag") != _eTag || response.FindRangeStart() != _position
            || response.Content.Headers.ContentLength != _end - _position)
        {
            response.Dispose();
            _failure = new IOException("the object may have been replaced in the meantime; run the command again");
            return;
        }

        _body = await response.Content.ReadAsStreamAsync(cancellationToken);
        _failure = null;
    }
}
