using System.Globalization;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Testing.Clocks;

namespace Cairn.Testing.Sdk;

/// <summary>The AWS SDK's client, with links and forms that use the server's protocol and the test's clock.</summary>
internal sealed class PresigningS3Client(AWSCredentials credentials, AmazonS3Config config, TimeProvider? testClock)
    : AmazonS3Client(credentials, config), IAmazonS3
{
    string IAmazonS3.GetPreSignedURL(GetPreSignedUrlRequest request)
    {
        using SavedRequest saved = Adapt(request);
        return GetPreSignedURL(request);
    }

    async Task<string> IAmazonS3.GetPreSignedURLAsync(GetPreSignedUrlRequest request)
    {
        using SavedRequest saved = Adapt(request);
        return await GetPreSignedURLAsync(request);
    }

    CreatePresignedPostResponse IAmazonS3.CreatePresignedPost(CreatePresignedPostRequest request)
    {
        using SavedForm saved = Adapt(request);
        return saved.AddExpiry(CreatePresignedPost(request));
    }

    async Task<CreatePresignedPostResponse> IAmazonS3.CreatePresignedPostAsync(CreatePresignedPostRequest request)
    {
        using SavedForm saved = Adapt(request);
        return saved.AddExpiry(await CreatePresignedPostAsync(request));
    }

    private SavedRequest Adapt(GetPreSignedUrlRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        SavedRequest saved = new(request, request.Protocol, request.Expires);
        bool usesTls = Config.ServiceURL?.StartsWith("https:", StringComparison.Ordinal) == true;
        request.Protocol = usesTls ? Protocol.HTTPS : Protocol.HTTP;
        (request.Expires, string? testExpiry) = Translate(request.Expires);
        if (testExpiry is not null)
        {
            request.Parameters[LinkExpiry.Parameter] = testExpiry;
        }

        return saved;
    }

    private SavedForm Adapt(CreatePresignedPostRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        DateTime? original = request.Expires;
        (request.Expires, string? testExpiry) = Translate(original);
        return new SavedForm(request, original, testExpiry);
    }

    /// <summary>Returns an expiry in real time for the SDK, and on the test's clock for the server.</summary>
    private (DateTime? Real, string? Test) Translate(DateTime? expires)
    {
        if (testClock is null || expires is null)
        {
            return (expires, null);
        }

        DateTime realNow = DateTime.UtcNow;
        DateTimeOffset now = testClock.GetUtcNow();
        TimeSpan lifetime = LinkExpiry.ComputeLifetime(expires.Value.ToUniversalTime(), realNow, now);
        double seconds = Math.Ceiling((now + lifetime - DateTimeOffset.UnixEpoch).TotalSeconds);
        return (realNow + lifetime, seconds.ToString(CultureInfo.InvariantCulture));
    }

    /// <summary>Restores the caller's request, because the SDK offers no way to copy one.</summary>
    private sealed class SavedRequest(GetPreSignedUrlRequest request, Protocol protocol, DateTime? expires) : IDisposable
    {
        public void Dispose()
        {
            request.Protocol = protocol;
            request.Expires = expires;
        }
    }

    private sealed class SavedForm(CreatePresignedPostRequest request, DateTime? expires, string? testExpiry)
        : IDisposable
    {
        public CreatePresignedPostResponse AddExpiry(CreatePresignedPostResponse form)
        {
            if (testExpiry is not null)
            {
                form.Fields[LinkExpiry.Field] = testExpiry;
            }

            return form;
        }

        public void Dispose() => request.Expires = expires;
    }
}
