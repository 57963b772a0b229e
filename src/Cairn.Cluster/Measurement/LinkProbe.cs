using System.Buffers;
using Cairn.Cluster.Questions;
using Cairn.Cluster.Transport;

namespace Cairn.Cluster.Measurement;

/// <summary>Measures the latency and the throughput of one link, in the direction of the other node.</summary>
/// <remarks>
/// Purpose: the data travels like shards do, over the bulk lanes. The number of frames in flight grows until they begin
/// to queue. That fills a long link, but does not make the shards of clients wait behind a long queue on a slow one.
/// Failure: if a call fails, the link is unmeasured. A transfer that times out reports the rate that it achieved.
/// </remarks>
internal sealed class LinkProbe(NodeLink link, TimeProvider time)
{
    /// <summary>The timeout of a whole measurement. It allows for the small calls, the transfer, and a lane's silence limit.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);

    /// <summary>The median of this many calls is not affected by a few pauses of either node.</summary>
    private const int MaxRoundTrips = 9;

    private const int MinRoundTrips = 3;

    /// <summary>With its header and tag, a frame fits a pooled buffer of 128 KiB.</summary>
    private const int FrameBytes = 127 << 10;

    private const int MinFrames = 2;

    /// <summary>This limits the memory to 16 MiB, which fills 10 Gbit/s at a round trip of 13 ms, or 1 Gbit/s at 130 ms.</summary>
    private const int MaxFrames = 128;

    /// <summary>The window needs six round trips to open, and only the second half of a transfer is counted.</summary>
    private const int RoundTripsPerTransfer = 16;

    private static readonly TimeSpan RoundTripBudget = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MinDuration = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxDuration = TimeSpan.FromSeconds(3);

    /// <summary>The delay that the transfer may add to other calls, beyond one round trip.</summary>
    private static readonly TimeSpan QueueTime = TimeSpan.FromMilliseconds(20);

    public async Task<LinkSample> MeasureAsync(TimeSpan duration, CancellationToken cancellationToken)
    {
        using CancellationTokenSource deadline = new(Limit, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        long? bytesPerSecond = null;
        TimeSpan? roundTrip = await MeasureRoundTripAsync(either.Token);
        if (roundTrip is { } trip)
        {
            long ticks = Math.Max(duration.Ticks, trip.Ticks * RoundTripsPerTransfer);
            TimeSpan bounded = TimeSpan.FromTicks(Math.Clamp(ticks, MinDuration.Ticks, MaxDuration.Ticks));
            bytesPerSecond = await MeasureThroughputAsync(bounded, (2 * trip) + QueueTime, either.Token);
        }

        cancellationToken.ThrowIfCancellationRequested();
        return bytesPerSecond is null
            ? LinkSample.Unmeasured(LinkProblems.Unreachable)
            : new LinkSample(roundTrip?.TotalMilliseconds, bytesPerSecond, Problem: null);
    }

    private async Task<TimeSpan?> MeasureRoundTripAsync(CancellationToken cancellationToken)
    {
        List<TimeSpan> times = [];
        long started = time.GetTimestamp();
        while (times.Count < MinRoundTrips || (times.Count < MaxRoundTrips && time.GetElapsedTime(started) < RoundTripBudget))
        {
            if (await TimeCallAsync(bulkLane: null, cancellationToken) is not { } elapsed)
            {
                return null;
            }

            times.Add(elapsed);
        }

        times.Sort();
        return times[times.Count / 2];
    }

    private async Task<long?> MeasureThroughputAsync(TimeSpan duration, TimeSpan maxCallTime, CancellationToken cancellationToken)
    {
        Queue<(Task<TimeSpan?> Call, int InFlight)> calls = new();
        long started = time.GetTimestamp();
        long countedSince = started;
        long countedBytes = 0;
        int window = MinFrames;
        uint lane = 0;
        bool hasFailed = false;
        while (true)
        {
            while (!hasFailed && calls.Count < window && time.GetElapsedTime(started) < duration)
            {
                calls.Enqueue((TimeCallAsync(lane++, cancellationToken), calls.Count + 1));
            }

            if (!calls.TryDequeue(out (Task<TimeSpan?> Call, int InFlight) oldest))
            {
                break;
            }

            if (await oldest.Call is not { } elapsed)
            {
                hasFailed = true;
                continue;
            }

            // All calls of a long queue are late. If each of them shrank the window further, the link would then be idle.
            int next = elapsed <= maxCallTime ? window + 1 : (int)(oldest.InFlight * (maxCallTime / elapsed));
            window = Math.Clamp(next, MinFrames, MaxFrames);
            if (time.GetElapsedTime(started) < duration / 2)
            {
                countedSince = time.GetTimestamp();
            }
            else
            {
                countedBytes += FrameBytes;
            }
        }

        return hasFailed && !cancellationToken.IsCancellationRequested
            ? null
            : (long)(countedBytes / time.GetElapsedTime(countedSince).TotalSeconds);
    }

    /// <summary>Sends data on a bulk lane, or an empty request on the call lane. Returns null if the call fails.</summary>
    private async Task<TimeSpan?> TimeCallAsync(uint? bulkLane, CancellationToken cancellationToken)
    {
        // While a bulk lane is down, the link would send the data on the call lane and delay commits.
        if (!link.IsFullyConnected || cancellationToken.IsCancellationRequested)
        {
            return null;
        }

        long started = time.GetTimestamp();
        try
        {
            ValueTask<CallReply> call = bulkLane is { } lane
                ? link.CallAsync(CreateRequest(FrameBytes), lane, cancellationToken)
                : link.CallAsync(CreateRequest(0), cancellationToken);
            using CallReply reply = await call;
            return reply.IsOk ? time.GetElapsedTime(started) : null;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private static Frame CreateRequest(int sizeBytes)
    {
        Frame frame = ClusterQuestions.CreateRequest(LinkTopics.Discard, sizeBytes);

        // Without a flow, the data would go before all shards of clients.
        frame.Flow = sizeBytes > 0 ? new FrameFlow() : null;
        IBufferWriter<byte> writer = frame;

        // A pooled buffer still holds the data of its previous user.
        writer.GetSpan(sizeBytes)[..sizeBytes].Clear();
        writer.Advance(sizeBytes);
        return frame;
    }
}
