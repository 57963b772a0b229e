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

    /// <summary>Waits until the limits for all sites and for this one allow so many bytes.</summary>
    public async ValueTask AwaitTurnAsync(SiteMember to, long bytes, CancellationToken cancellationToken)
    {
        ReplicationRules rules = members.Last.Rules;
        long limit = rules.DestinationLimits is { } limits ? limits.GetValueOrDefault(to.Name, limits.GetValueOrDefault(to.Region)) : 0;
        await Task.Delay(_bySite.GetOrAdd(to.Id, _ => new TokenBucket(site.Time)).Reserve(bytes, limit), site.Time, cancellationToken);
        await Task.Delay(_all.Reserve(bytes, rules.LimitAt(site.Time.GetUtcNow())), site.Time, cancellationToken);
    }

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
}
