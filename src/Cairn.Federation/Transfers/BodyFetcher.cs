using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Cairn.Federation.Formats;
using Cairn.Federation.Members;
using Cairn.Federation.Wire;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Transfers;

/// <summary>Fetches the data of writes from other sites, with as many runs in flight as fill the link.</summary>
/// <remarks>
/// Invariant: every transfer may have one run in flight, so none waits for another. Only reading ahead needs room in a window.
/// Concurrency: any caller.
/// </remarks>
internal sealed class BodyFetcher(SiteContext site, Membership members, SiteLinks links, RuleBook rules, Traffic traffic)
{
    /// <summary>It fills 1 Gbit/s at a round trip of 400 ms.</summary>
    private const long FullWindowBytes = 64 << 20;

    private const long MostShortBytes = 4 * PieceRange.MostBytes;

    private readonly ConcurrentDictionary<(ulong Site, SiteLane Lane), TransferWindow> _windows = new();

    /// <summary>The largest window for which this node has the memory, as a sender and as a receiver.</summary>
    public long OwnWindowBytes =>
        Math.Max(TransferWindow.LeastBytes, site.Memory.ScaleCache(FullWindowBytes) / Math.Max(1, members.Last.Members.Count - 1));

    public static SiteLane LaneOf(long size) => size > MostShortBytes ? SiteLane.Long : SiteLane.Short;

    public long GetMostBytes(SiteMember from) => Math.Clamp(
        members.FindReceipt(from.Id)?.Receipt.WindowBytes ?? long.MaxValue, TransferWindow.LeastBytes, OwnWindowBytes);

    /// <summary>Returns the present window of a lane, within the limits of bandwidth for the whole site.</summary>
    public long GetWindowBytes(SiteMember from, SiteLane lane) =>
        Math.Min(WindowOf(from, lane).GetBytes(GetMostBytes(from), RoundTripTo(from)), AtRate(from, traffic.GetLimit(members.Own)));

    /// <summary>Returns the window that the bandwidth limit of a bucket leaves for it.</summary>
    public async ValueTask<long> FindBucketBytesAsync(SiteMember from, string bucket, CancellationToken cancellationToken) =>
        AtRate(from, (await rules.FindAsync(bucket, cancellationToken)).LimitAt(site.Time.GetUtcNow()));

    /// <inheritdoc cref="ISlotSource.ReadBytesAsync"/>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>?> ReadAsync(
        SiteMember from,
        SiteLane lane,
        SlotName name,
        IEnumerable<PieceRange> ranges,
        long size,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        TransferWindow window = WindowOf(from, lane);
        long ofBucket = await FindBucketBytesAsync(from, name.Bucket, cancellationToken);
        long weight = TransferWindow.WeightOf(size, Math.Min(ofBucket, GetWindowBytes(from, lane)));
        Queue<(int Count, Task<ReadOnlyMemory<byte>?> Bytes)> ahead = [];
        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using IEnumerator<PieceRange> next = ranges.GetEnumerator();
        (bool hasNext, long asked) = (next.MoveNext(), 0);
        window.Add(weight);
        try
        {
            for (ReadAhead(); ahead.TryDequeue(out (int Count, Task<ReadOnlyMemory<byte>?> Bytes) run);)
            {
                ReadOnlyMemory<byte>? bytes = await run.Bytes;
                asked -= run.Count;
                ReadAhead();
                yield return bytes;
            }
        }
        finally
        {
            window.Add(-weight);
            ended.Cancel();
            await Task.WhenAll(ahead.Select(run => (Task)run.Bytes))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        void ReadAhead()
        {
            long share = Math.Min(ofBucket, window.GetShare(weight, GetWindowBytes(from, lane)));
            for (; hasNext && (asked == 0 || asked + next.Current.Count <= share); hasNext = next.MoveNext())
            {
                asked += next.Current.Count;
                ahead.Enqueue((next.Current.Count, FetchAsync(next.Current)));
            }
        }

        async Task<ReadOnlyMemory<byte>?> FetchAsync(PieceRange range)
        {
            long started = site.Time.GetTimestamp();
            long windowThen = window.GetBytes(GetMostBytes(from), RoundTripTo(from));
            Parcel<SiteCalls.Nothing> answer =
                await links.CallAsync(from, SiteCalls.Bytes with { Lane = lane }, new SiteCalls.BytesRequest(name, range), ended.Token);

            // The source delays the runs of a limited bucket on purpose.
            if (ofBucket == long.MaxValue)
            {
                window.NoteResponse(range.Count, windowThen, site.Time.GetElapsedTime(started), GetMostBytes(from), RoundTripTo(from));
            }

            return answer.Runs is [var bytes] ? bytes : (ReadOnlyMemory<byte>?)null;
        }
    }

    private TimeSpan RoundTripTo(SiteMember from) => traffic.MeterOf(from.Id).BaseRoundTrip;

    private long AtRate(SiteMember from, long bytesPerSecond) => TransferWindow.AtRate(bytesPerSecond, RoundTripTo(from));

    private TransferWindow WindowOf(SiteMember from, SiteLane lane) => _windows.GetOrAdd((from.Id, lane), _ => new TransferWindow());
}
