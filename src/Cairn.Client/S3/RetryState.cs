using System.Net;
using System.Security.Cryptography;
using Cairn.Primitives.Scheduling;

namespace Cairn.Client.S3;

/// <summary>Counts the failed attempts of one request, and waits between them.</summary>
/// <param name="options">The number of attempts, the first backoff and the stall timeout.</param>
/// <param name="canRepeat">False if the request can be sent only once.</param>
internal sealed class RetryState(S3ClientOptions options, bool canRepeat)
{
    /// <summary>A second connection gets past one frozen node. Further ones would mostly prolong the wait.</summary>
    private const int MaxStalls = 2;

    /// <summary>With the default timeout, a server that sends no keep-alive bytes has 12 minutes to copy 5 GiB.</summary>
    private const int LongWorkFactor = 8;

    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(30);

    private int _failures;
    private int _stalls;

    /// <summary>Whether the server may have carried out an attempt that failed.</summary>
    public bool MayHaveTakenEffect { get; private set; }

    private bool HasAttemptsLeft => canRepeat && _failures + 1 < options.MaxAttempts;

    public static bool IsStall(Exception failure) => failure.GetBaseException() is TimeoutException;

    /// <summary>Whether a connection was opened, but broke or stalled before the response was complete.</summary>
    public static bool IsCutOff(Exception failure) => failure is HttpRequestException request
        && (request.HttpRequestError is HttpRequestError.ResponseEnded or HttpRequestError.Unknown || IsStall(failure));

    /// <summary>Returns the stall timeout of the next attempt. An attempt that can be repeated is given up sooner.</summary>
    public TimeSpan GetTimeout(bool isLongWork)
    {
        if (options.StallTimeout == Timeout.InfiniteTimeSpan)
        {
            return options.StallTimeout;
        }

        if (HasAttemptsLeft && _stalls == 0)
        {
            return options.StallTimeout / 2;
        }

        return isLongWork ? options.StallTimeout * LongWorkFactor : options.StallTimeout;
    }

    /// <summary>Counts a transient failure, and waits before the next attempt.</summary>
    /// <returns>False, at once, if there is to be no further attempt.</returns>
    public Task<bool> TryBackOffAsync(Exception failure, CancellationToken cancellationToken)
    {
        _stalls += IsStall(failure) ? 1 : 0;
        MayHaveTakenEffect |= IsCutOff(failure)
            || failure is S3Exception { Status: not HttpStatusCode.TooManyRequests, Code: not "SlowDown" };
        return TryBackOffAsync((failure as S3Exception)?.RetryAfter ?? TimeSpan.Zero, cancellationToken);
    }

    /// <summary>The same for a failure that is no exception, with the wait that the server has asked for.</summary>
    public async Task<bool> TryBackOffAsync(TimeSpan asked, CancellationToken cancellationToken)
    {
        if (!HasAttemptsLeft || _stalls == MaxStalls)
        {
            return false;
        }

        _failures++;

        // The random factor keeps requests that were throttled together from returning together.
        TimeSpan first = options.RetryDelay * (RandomNumberGenerator.GetInt32(100, 200) / 100.0);
        TimeSpan backoff = new Backoff(first, MaxBackoff).After(_failures);
        await Task.Delay(asked > backoff && asked <= MaxBackoff ? asked : backoff, options.Time, cancellationToken);
        return true;
    }
}
