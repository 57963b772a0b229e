using System.Globalization;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Cairn.Testing.Clocks;

/// <summary>The client of the AWS SDK, with presigned links that use HTTP and that expire by the test's clock, if there is one.</summary>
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

    private SavedRequest Adapt(GetPreSignedUrlRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        SavedRequest saved = new(request, request.Protocol, request.Expires);
        request.Protocol = Protocol.HTTP;
        if (testClock is null || request.Expires is not { } expires)
        {
            return saved;
        }

        // The caller may have computed the expiry from either clock. The test's clock is preferred if it gives a valid lifetime.
        DateTimeOffset now = testClock.GetUtcNow();
        TimeSpan byTestClock = expires.ToUniversalTime() - now.UtcDateTime;
        TimeSpan byRealClock = expires.ToUniversalTime() - DateTime.UtcNow;
        bool isValid = byTestClock > TimeSpan.Zero && byTestClock <= TestSignatureClock.MaxLifetime;
        TimeSpan lifetime = isValid || byRealClock.Duration() > TestSignatureClock.MaxLifetime ? byTestClock : byRealClock;

        request.Expires = DateTime.UtcNow + lifetime;
        double seconds = Math.Ceiling((now + lifetime - DateTimeOffset.UnixEpoch).TotalSeconds);
        request.Parameters[TestSignatureClock.ExpiryParameter] = seconds.ToString(CultureInfo.InvariantCulture);
        return saved;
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
}
