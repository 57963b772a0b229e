using System.Collections.Concurrent;
using Cairn.Federation.Reporting;
using Cairn.Federation.Rules;
using Cairn.Primitives.Scheduling;

namespace Cairn.Federation.Members;

/// <summary>Limits and counts what this node sends to other sites.</summary>
/// <remarks>Concurrency: any caller.</remarks>
internal sealed class Traffic(SiteContext site, Membership members)
{
    private readonly TokenBucket _all = new(site.Time);
    private readonly ConcurrentDictionary<ulong, TokenBucket> _bySite = new();
    private readonly ConcurrentDictionary<string, TokenBucket> _byBucket = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<ulong, StreamMeter> _meters = new();

    public BandwidthMeter Bandwidth { get; } = new(site.Time);

    public StreamMeter MeterOf(ulong other) => _meters.GetOrAdd(other, _ => new StreamMeter(site.Time));

    public bool Compresses(SiteMember to) => members.Last.Rules.Compression ?? to.Region != members.Own.Region;

    /// <summary>Returns the lower of the limits for all sites and for one of them, in bytes a second, or 0 if there is none.</summary>
    public long GetLimit(SiteMember to) =>
        (GetOwnLimit(to), members.Last.Rules.LimitAt(site.Time.GetUtcNow())) is var (own, all) && own > 0 && all > 0
            ? Math.Min(own, all)
            : Math.Max(own, all);

    /// <summary>Waits until the limits for all sites and for this one allow so many bytes.</summary>
    /// <param name="to">The receiver.</param>
    /// <param name="bytes">The size of the response.</param>
    /// <param name="isFirst">The response overtakes those that wait, so that later ones pay for it.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async ValueTask AwaitTurnAsync(SiteMember to, long bytes, bool isFirst, CancellationToken cancellationToken)
    {
        await AwaitAsync(_bySite.GetOrAdd(to.Id, _ => new TokenBucket(site.Time)), GetOwnLimit(to));
        await AwaitAsync(_all, members.Last.Rules.LimitAt(site.Time.GetUtcNow()));

        Task AwaitAsync(TokenBucket tokens, long limit)
        {
            TimeSpan wait = tokens.Reserve(bytes, limit);
            TimeSpan own = isFirst && limit > 0 ? TimeSpan.FromSeconds((double)bytes / limit) : wait;
            return Task.Delay(own < wait ? own : wait, site.Time, cancellationToken);
        }
    }

    /// <summary>Takes so many bytes from the limit of a bucket, if it has them now.</summary>
    public bool TryTake(string bucket, ReplicationRules rules, long bytes) =>
        rules.LimitAt(site.Time.GetUtcNow()) is not (> 0 and long limit)
        || _byBucket.GetOrAdd(bucket, _ => new TokenBucket(site.Time)).TryTake(bytes, limit);

    /// <summary>Waits until the limit of a bucket allows so many bytes of its objects.</summary>
    public Task AwaitTurnAsync(string bucket, ReplicationRules rules, long bytes, CancellationToken cancellationToken) =>
        rules.LimitAt(site.Time.GetUtcNow()) is > 0 and long limit
            ? Task.Delay(_byBucket.GetOrAdd(bucket, _ => new TokenBucket(site.Time)).Reserve(bytes, limit), site.Time, cancellationToken)
            : Task.CompletedTask;

    public void NoteSent(SiteMember to, long bytes, long saved)
    {
        MeterOf(to.Id).NoteBytes(bytes, saved);
        Bandwidth.Add(bytes);
    }

    private long GetOwnLimit(SiteMember to) =>
        members.Last.Rules.DestinationLimits is { } limits ? limits.GetValueOrDefault(to.Name, limits.GetValueOrDefault(to.Region)) : 0;
}
