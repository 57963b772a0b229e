using Cairn.Http.Errors;

namespace Cairn.Testing;

/// <summary>A failure for <see cref="CairnServer.InjectFault"/>. It affects every S3 request unless its properties narrow it.</summary>
/// <example><c>S3Fault.SlowDown() with { Operation = "PutObject", Times = 2 }</c></example>
public sealed record S3Fault
{
    private S3Fault()
    {
    }

    /// <summary>The name of the affected operation in the S3 API, such as "GetObject", or null for all operations.</summary>
    public string? Operation { get; init; }

    /// <summary>The affected bucket, or null for all buckets.</summary>
    public string? Bucket { get; init; }

    /// <summary>The exact key of the affected object, or null for all keys.</summary>
    public string? Key { get; init; }

    /// <summary>The number of requests after which the fault ends, or null for no limit. A client's retry counts as a request.</summary>
    public int? Times { get; init; }

    internal S3Error? Response { get; private init; }

    internal TimeSpan DelayTime { get; private init; }

    internal long? BodyLimitBytes { get; private init; }

    internal bool Disconnects { get; private init; }

    /// <summary>Responds with status 503 and the code SlowDown, without running the operation.</summary>
    public static S3Fault SlowDown() => new() { Response = S3Error.SlowDown };

    /// <summary>Responds with an error, without running the operation.</summary>
    /// <param name="statusCode">An HTTP status from 400 to 599.</param>
    /// <param name="errorCode">The code in the error document, such as "InternalError".</param>
    public static S3Fault Error(int statusCode, string errorCode)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(statusCode, 400);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(statusCode, 599);
        ArgumentException.ThrowIfNullOrWhiteSpace(errorCode);
        return new() { Response = new S3Error(errorCode, statusCode, "A test injected this error.") };
    }

    /// <summary>Waits before it runs the operation. The operation does not run if the client disconnects first.</summary>
    /// <param name="duration">Up to one day of real time, or <see cref="Timeout.InfiniteTimeSpan"/>.</param>
    public static S3Fault Delay(TimeSpan duration)
    {
        if (duration != Timeout.InfiniteTimeSpan)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(duration, TimeSpan.Zero);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(duration, TimeSpan.FromDays(1));
        }

        return new() { DelayTime = duration };
    }

    /// <summary>Runs the operation, sends the headers and the start of the response body, and closes the connection.</summary>
    /// <param name="afterBytes">The number of body bytes to send. A body that is no longer than this arrives intact.</param>
    public static S3Fault CutBody(long afterBytes)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(afterBytes);
        return new() { BodyLimitBytes = afterBytes };
    }

    /// <summary>Resets the connection, without reading the request body, running the operation or responding.</summary>
    public static S3Fault Disconnect() => new() { Disconnects = true };
}
