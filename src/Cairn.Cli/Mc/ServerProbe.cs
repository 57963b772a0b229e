using System.Net;
using Cairn.Cli.Transfers;
using Cairn.Client.S3;

namespace Cairn.Cli.Mc;

/// <summary>Waits for a server that is starting, learns its region, and checks the credentials.</summary>
/// <remarks>
/// Purpose: a setup container often starts together with the server, and runs each of its commands only once. The probe
/// reads a bucket that need not exist, so it is safe to repeat and needs no permission.
/// </remarks>
internal static class ServerProbe
{
    public const string HealthPath = "/minio/health/cluster";

    /// <summary>A node starts well within this time, even on a busy machine.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    public static TimeSpan Interval { get; } = TimeSpan.FromMilliseconds(250);

    /// <returns>The options with the region of the server.</returns>
    public static async Task<S3ClientOptions> RunAsync(S3ClientOptions server, CancellationToken cancellationToken)
    {
        long startedAt = server.Time.GetTimestamp();
        bool knowsRegion = false;
        while (true)
        {
            try
            {
                using S3Client client =
                    new(server with { MaxAttempts = 1, IsPathStyle = true, StallTimeout = MaxWait });

                // A node accepts requests before it has created its initial buckets. A store that stays unhealthy
                // still gets the command, which may be the one that frees space.
                while (HasTime() && (await client.ProbeAsync(HealthPath, cancellationToken)).Status
                    == HttpStatusCode.ServiceUnavailable)
                {
                    await Task.Delay(Interval, server.Time, cancellationToken);
                }

                await client.ListObjectsAsync($"probe-{Guid.NewGuid():N}", new S3ListQuery(), cancellationToken);
                return server;
            }
            catch (S3Exception expected) when (expected.Code is "NoSuchBucket" or "AccessDenied")
            {
                return server;
            }
            catch (S3Exception refusal) when (!knowsRegion && refusal.BucketRegion is { } region)
            {
                knowsRegion = true;
                server = server with { Region = region };
            }
            catch (Exception failure) when (TransferReport.IsExpected(failure))
            {
                if (!MayBeStarting(failure) || !HasTime())
                {
                    throw new IOException($"{server.Endpoint}: {EndpointFailure.Describe(server, failure, "the URL")}");
                }

                await Task.Delay(Interval, server.Time, cancellationToken);
            }
        }

        bool HasTime() => server.Time.GetElapsedTime(startedAt) < MaxWait;
    }

    private static bool MayBeStarting(Exception failure) => failure is S3Exception { IsTransient: true }
        or HttpRequestException { InnerException: not CertificateException };
}
