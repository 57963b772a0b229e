using System.Text.Json;

namespace Cairn.Client.Admin;

/// <summary>A finished request, from the trace or the audit log. It holds no signature, token or encryption key.</summary>
public sealed record RequestReport
{
    /// <summary>When it ended, by the clock of its node.</summary>
    public required DateTimeOffset Time { get; init; }

    public required string Node { get; init; }

    /// <summary>What the client got as x-amz-request-id.</summary>
    public required string Id { get; init; }

    /// <summary>s3 (with the token service) or admin (with metrics and the console's sign-in).</summary>
    public required string Api { get; init; }

    /// <summary>Such as GetObject; "Unknown" if the request was refused before its operation was found.</summary>
    public required string Operation { get; init; }

    /// <summary>The HTTP method; only in the trace.</summary>
    public string? Method { get; init; }

    public string? Bucket { get; init; }

    public string? Key { get; init; }

    /// <summary>The HTTP status.</summary>
    public required int Status { get; init; }

    /// <summary>The error code; null after a success.</summary>
    public string? Error { get; init; }

    /// <summary>Null if the request had no valid signature.</summary>
    public string? User { get; init; }

    /// <summary>The access key that the request named, even if its signature was wrong.</summary>
    public string? AccessKey { get; init; }

    /// <summary>The IP address of the connection.</summary>
    public string? Client { get; init; }

    public string? UserAgent { get; init; }

    public long ReceivedBytes { get; init; }

    public long SentBytes { get; init; }

    public double DurationMs { get; init; }

    /// <summary>Until the answer began; only in the trace.</summary>
    public double? FirstByteMs { get; init; }

    /// <summary>Where the time went; only in a trace that asked for it.</summary>
    public IReadOnlyList<RequestSpan>? Spans { get; init; }

    /// <summary>The record as the audit file has it; null in the trace, and for a record above 64 KiB.</summary>
    public JsonElement? Record { get; init; }
}
