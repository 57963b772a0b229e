using System.Collections.Concurrent;
using System.Net;
using Cairn.Client.S3;
using Cairn.Http.Tables;
using Cairn.Tables;
using Cairn.TablesApi.Stores;

namespace Cairn.TablesApi.Access;

/// <summary>The origins of a node that reaches its store over S3. All its callers stem from its store key.</summary>
/// <remarks>
/// Purpose: caches and open results need no request to the store, and would otherwise outlive that key.
/// Compatibility: a server that ignores <see cref="OriginHeaders"/> shows only whether it still accepts the key.
/// Concurrency: any thread. Callers share one request for each origin and second.
/// </remarks>
internal sealed class RemoteOrigins(S3Client client, string bucket, TimeProvider time)
{
    /// <summary>Each token has its own origin. Forgetting them costs one more request for each.</summary>
    private const int MaxRemembered = 1000;

    private static readonly TimeSpan Trust = TimeSpan.FromSeconds(1);

    /// <summary>A request for the node's status must not wait long for a store that hangs.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, (Task<bool?> Holds, long AskedAt)> _asked = new();
    private volatile string? _present;
    private volatile string? _lasting;
    private volatile bool _wasAccepted;
    private volatile bool _isRefused;

    /// <summary>Returns the present origin, or null if the store no longer accepts the node's key.</summary>
    public async ValueTask<CallerOrigin?> FindAsync(bool isLasting, CancellationToken cancellationToken)
    {
        Task<bool?> asking = isLasting ? AskAsync(OriginHeaders.Lasting) : AskSharedAsync(OriginHeaders.Present);
        try
        {
            await asking.WaitAsync(isLasting ? Timeout.InfiniteTimeSpan : MaxWait, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            // The store's last response applies until it sends another.
        }

        return _isRefused ? null : new Origin(this, isLasting && await asking is not null ? _lasting : _present);
    }

    /// <summary>Learns whether the key may ask at all. Call this when the node has reached its bucket.</summary>
    public Task StartAsync() => AskAsync(OriginHeaders.Present);

    private static string? FindHeader(HttpResponseMessage response, string name) =>
        response.Headers.TryGetValues(name, out IEnumerable<string>? values) ? values.First() : null;

    private Task<bool?> AskSharedAsync(string origin)
    {
        if (_asked.TryGetValue(origin, out var known)
            && (time.GetElapsedTime(known.AskedAt) < Trust || !known.Holds.IsCompleted))
        {
            return known.Holds;
        }

        if (_asked.Count >= MaxRemembered)
        {
            _asked.Clear();
        }

        long now = time.GetTimestamp();
        Task<bool?> holds = AskAsync(origin);
        _asked[origin] = (holds, now);
        return holds;
    }

    /// <returns>Whether the origin holds, or null if the store does not say.</returns>
    private async Task<bool?> AskAsync(string origin)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(WatchedStore.TimeoutSeconds), time);
        S3Request request = new S3Request(HttpMethod.Head, bucket)
            .WithHeaders([new(OriginHeaders.Origin, Uri.EscapeDataString(origin))]);
        try
        {
            using HttpResponseMessage response = await client.SendRequestAsync(request, limit.Token);
            string? present = FindHeader(response, OriginHeaders.Origin) is { } text ? Uri.UnescapeDataString(text) : null;
            _present = present;
            if (origin == OriginHeaders.Lasting)
            {
                // Only this response has a date of issue, and a concurrent request must not replace it.
                _lasting = present;
            }

            _wasAccepted = true;
            _isRefused = false;
            return FindHeader(response, OriginHeaders.Holds) != "false";
        }
        catch (S3Exception refusal) when (!refusal.IsTransient)
        {
            // A key that may list only some prefixes is refused from the start, and the bucket may not exist yet.
            if (!_wasAccepted && origin is OriginHeaders.Present or OriginHeaders.Lasting)
            {
                return true;
            }

            if (refusal.Status is not (HttpStatusCode.Forbidden or HttpStatusCode.Unauthorized))
            {
                return null;
            }

            _isRefused = _wasAccepted;
            return false;
        }
        catch (Exception failure) when (failure is S3Exception or HttpRequestException or IOException
            or OperationCanceledException or TimeoutException)
        {
            return null;
        }
    }

    private sealed class Origin(RemoteOrigins store, string? recorded) : CallerOrigin
    {
        public override string? Text => recorded;

        public override async ValueTask<bool> HoldsAsync(CancellationToken cancellationToken) =>
            await store.AskSharedAsync(recorded ?? OriginHeaders.Present).WaitAsync(cancellationToken)
            ?? throw new TableException(
                TableError.Unavailable, "The store is unreachable, so your access cannot be checked. Try again.");

        public override CallerOrigin Read(string text) => new Origin(store, text);
    }
}
