using System.Text;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>Walks all spaces and buckets once, and collects the work of a rebuild in large pages.</summary>
/// <remarks>
/// The spaces without a bucket come first, because listing the buckets may depend on them. The walk then goes from its
/// starting position to the last bucket, and from the first bucket to that position. No position can hide a register.
/// A page stays within one space, because an object shares shards with its parts, and two workers cannot write a shard
/// at the same time.
/// </remarks>
internal sealed class RebuildWalk(StoreEngine engine, RebuildListings listings)
{
    // A page holds about 60,000 values. The larger it is, the closer together its shards lie on the sources.
    private const long FullPageBytes = 16 << 20;
    private const int ItemBytes = 160;
    private const int SlotBytes = 64;

    private static readonly RegisterSpace[] Spaces = [.. RegisterSpaces.All.Select(space => space.Space)];

    private Dictionary<BucketId, string> _names = [];

    /// <summary>Why the walk misses buckets, or null. It is set before the first page of any bucket.</summary>
    public string? Gap { get; private set; }

    /// <summary>Whether a register precedes a position in the order of the walk. Null is the start.</summary>
    public static bool IsBefore(RegisterKey key, RegisterKey? position) =>
        position is { } other && RankOf(key).CompareTo(RankOf(other)) < 0;

    public string Describe(RegisterKey key) =>
        $"{_names.GetValueOrDefault(key.Bucket)}/{Encoding.UTF8.GetString(key.Name.Span)}";

    /// <exception cref="HealInterruptedException">The target is gone.</exception>
    public async ValueTask RunAsync(
        RegisterKey? start, Func<List<RebuildItem>, ValueTask> work, CancellationToken cancellationToken)
    {
        await WalkAsync(
            [.. RegisterSpaces.WithoutBucket.Select(space => new Stretch(RegisterKey.Of(space.Space, default, [])))],
            work,
            cancellationToken);
        if (await new BucketWalk(engine).TryListAsync(cancellationToken) is not { } buckets)
        {
            Gap = "too few drives responded to list the buckets";
            return;
        }

        if (buckets.FirstOrDefault(entry => entry.Id is null) is { Problem: { } problem, Name: var name })
        {
            Gap = $"bucket {name} cannot be read: {problem.Message}";
        }

        _names = buckets.Where(entry => entry.Id is not null)
            .ToDictionary(entry => entry.Id!.Value, entry => entry.Name);
        await WalkAsync(PlanBuckets(start), work, cancellationToken);
    }

    private static (ulong Bucket, int Space, RegisterKey Key) RankOf(RegisterKey key) =>
        (key.Bucket.Value, Array.IndexOf(Spaces, key.Space), key);

    private List<Stretch> PlanBuckets(RegisterKey? start)
    {
        List<Stretch> ahead = [];
        List<Stretch> behind = [];
        foreach (BucketId bucket in _names.Keys.OrderBy(bucket => bucket.Value))
        {
            foreach (RegisterSpaceModel space in RegisterSpaces.OfBuckets)
            {
                RegisterKey first = RegisterKey.Of(space.Space, bucket, []);
                if (start is { } inside && inside.Bucket == bucket && inside.Space == space.Space)
                {
                    behind.Add(new Stretch(first, Until: inside));
                    ahead.Add(new Stretch(inside));
                }
                else
                {
                    (IsBefore(first, start) ? behind : ahead).Add(new Stretch(first));
                }
            }
        }

        return [.. ahead, .. behind];
    }

    private async ValueTask WalkAsync(
        List<Stretch> stretches, Func<List<RebuildItem>, ValueTask> work, CancellationToken cancellationToken)
    {
        long maxBytes = engine.Environment.Memory.ScaleCache(FullPageBytes);
        List<RebuildItem> page = [];
        long bytes = 0;
        foreach (Stretch stretch in stretches)
        {
            await foreach (RebuildItem item in listings.ReadAsync(stretch.From, stretch.Until, cancellationToken))
            {
                if (page is [.., var last] && (bytes >= maxBytes || last.Key.Space != item.Key.Space || last.IsCut))
                {
                    await work(page);
                    page = [];
                    bytes = 0;
                }

                page.Add(item);
                bytes += ItemBytes + item.Key.Encoded.Length + (item.Slots.Length * SlotBytes);
            }
        }

        if (page.Count > 0)
        {
            await work(page);
        }
    }

    private readonly record struct Stretch(RegisterKey From, RegisterKey? Until = null);
}
