using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Hosting;
using Cairn.Primitives.Memory;

namespace Cairn.S3.Requests;

/// <summary>The memory that one S3 request has reserved in the budget of the node.</summary>
/// <remarks>
/// Invariants: a request holds one reservation at most, and none while it waits, so requests cannot deadlock. Only a request that is
/// authorized, or whose policy has a condition on its body, reserves anything.
/// Health checks and the admin API reserve nothing, so they work when the budget is used up.
/// </remarks>
public sealed class RequestMemory(MemoryBudget budget, TimeSpan maxWait) : IDisposable
{
    /// <summary>The headers, the records that are read, and the block that the response is sent from.</summary>
    private const long BaseBytes = 64 << 10;

    /// <summary>A page of 1,000 keys, as the drives return it and as a document.</summary>
    private const long ListingBytes = 896 << 10;

    /// <summary>A document is held as bytes, as text, and as the objects that are read from it.</summary>
    private const int DocumentFactor = 4;

    private MemoryLease? _lease;

    /// <summary>The same bytes in the part of the share that the request's bandwidth limit allows. This lease is taken first.</summary>
    private MemoryLease? _ruleLease;

    /// <summary>The same bytes in the part of the share that all bandwidth limits have together. This lease is taken second.</summary>
    private MemoryLease? _limitedLease;

    public static long? ForDocument(S3Call call) => DocumentFactor * Math.Min(BodyClaims.FindLength(call), BufferedBody.MaxSize);

    public static long? ForUpload(S3Call call) => call.Store.Transfers.EstimateWrite(BodyClaims.FindLength(call));

    public static long? ForCopy(S3Call call) => call.Store.Transfers.Copying;

    public static long? ForOpening(S3Call call) => call.Store.Transfers.Opening;

    public static long? ForListing(S3Call _) => ListingBytes;

    /// <summary>For a request that reserves later by itself, or that stays open for hours and holds next to nothing.</summary>
    public static long? None(S3Call _) => null;

    /// <summary>Makes sure that at least this much is reserved beside what every request needs. Waits briefly if necessary.</summary>
    /// <returns>SlowDown if the memory did not become free in time.</returns>
    public ValueTask<S3Error?> ReserveAsync(S3Call call, long bytes)
    {
        // Small requests do not wait behind transfers, which may take minutes.
        bool isSmall = bytes <= Math.Max(ListingBytes, call.Store.Transfers.LargestInlineWrite);
        return ReserveAsync(isSmall ? budget.SmallRequests : budget.LargeRequests, bytes, call);
    }

    /// <summary>The same for the body of a response, once its length is known.</summary>
    public ValueTask<S3Error?> ReserveForDownloadAsync(S3Call call, long length)
    {
        long bytes = call.Store.Transfers.EstimateRead(length);
        if (bytes > call.Store.Transfers.Opening && call.Request.IsHttps)
        {
            bytes += Math.Min(length, TlsRecordWriter.BatchBytes);
        }

        return ReserveAsync(budget.Downloads, bytes, call);
    }

    public void Dispose()
    {
        _lease?.Dispose();
        _lease = null;
        _limitedLease?.Dispose();
        _limitedLease = null;
        _ruleLease?.Dispose();
        _ruleLease = null;
    }

    private async ValueTask<S3Error?> ReserveAsync(MemoryShare share, long bytes, S3Call call)
    {
        bytes += BaseBytes;
        if (_lease?.Bytes >= bytes)
        {
            return null;
        }

        Dispose();
        call.Connection?.HeldShare = null;
        if (share != budget.SmallRequests && call.Connection?.TryBeginTransfer() == false)
        {
            return S3Error.NoConnections;
        }

        if (call.Throttle?.Bandwidth is { } allowance)
        {
            MemoryShare limited = call.Allowances!.GetLimitedShare(share);
            long started = call.Time.GetTimestamp();
            _ruleLease = await allowance.GetPartOf(limited).TryReserveAsync(bytes, maxWait, call.Cancellation);
            if (_ruleLease is null)
            {
                return await RequestLimits.RefuseAsync(call, allowance);
            }

            TimeSpan left = maxWait - call.Time.GetElapsedTime(started);
            _limitedLease = await limited.TryReserveAsync(bytes, left > TimeSpan.Zero ? left : TimeSpan.Zero, call.Cancellation);
            if (_limitedLease is null)
            {
                return S3Error.NoMemory;
            }
        }

        _lease = await share.TryReserveAsync(bytes, maxWait, isLowPriority: call.Signature.Signer is null, call.Cancellation);
        if (_lease is null)
        {
            return share.IsOutOfLeases ? S3Error.NoDescriptors : S3Error.NoMemory;
        }

        call.Connection?.HeldShare = share;
        return null;
    }
}
