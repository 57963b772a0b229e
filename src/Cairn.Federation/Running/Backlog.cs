using Cairn.Federation.Formats;
using Cairn.Federation.Members;
using Cairn.Federation.Streams;
using Cairn.Objects.Changes;

namespace Cairn.Federation.Running;

/// <summary>Knows, from this site's log, what each other site has not merged yet. It needs no answer of theirs.</summary>
/// <remarks>Cost: each segment is read once on each node. Concurrency: one caller of RefreshAsync; any of Find.</remarks>
internal sealed class Backlog(SiteContext site, Traffic traffic)
{
    /// <summary>After a start, a long backlog is counted in steps of so many segments.</summary>
    private const int ReadAtOnce = 256;

    private readonly SortedDictionary<long, (int Changes, DateTimeOffset Oldest)> _segments = [];
    private volatile Dictionary<ulong, (long Changes, DateTimeOffset? Oldest)> _bySite = [];
    private volatile Dictionary<ulong, long> _positions = [];
    private long _end;

    /// <returns>The changes that wait, and the time of the oldest; null: that site does not follow the log.</returns>
    public (long Changes, DateTimeOffset? Oldest)? Find(ulong other) =>
        _bySite.TryGetValue(other, out (long, DateTimeOffset?) known) ? known : null;

    /// <summary>Whether a site has merged or queued everything up to a position.</summary>
    public bool HasRead(ulong other, long position) =>
        _positions.TryGetValue(other, out long confirmed) && Math.Max(confirmed, traffic.MeterOf(other).Applied) >= position;

    public async ValueTask RefreshAsync(Roster roster, CancellationToken cancellationToken)
    {
        ChangeLog log = site.Store.Changes;
        IReadOnlyList<SiteMember> others = roster.OthersOf(site.Id);
        Dictionary<ulong, long> positions = [];
        foreach (ChangeFollower follower in (await log.ListFollowersAsync(cancellationToken)).Demand())
        {
            string? id = SlotOffer.SiteOf(follower);
            if (others.FirstOrDefault(other => Roster.NameOf(other.Id) == id) is { } member)
            {
                positions[member.Id] = Math.Max(follower.Position, traffic.MeterOf(member.Id).Applied);
            }
            else if (site.IsWorker && roster.Known.Any(known => Roster.NameOf(known.Id) == id))
            {
                // That site, or this one, is no member any more.
                await log.EndAsync(follower.Name, cancellationToken);
            }
        }

        _positions = positions;
        Predicate<ObjectChange> isRelevant = await site.Replicas.FindRelevanceAsync(cancellationToken);
        long least = positions.Count == 0 ? long.MaxValue : positions.Values.Min();
        _segments.Keys.TakeWhile(number => number <= least).ToList().ForEach(number => _segments.Remove(number));
        _end = _segments.Count == 0 ? least : _end;
        for (int read = 0; read < ReadAtOnce && positions.Count > 0; read++)
        {
            if ((await log.PeekAsync(_end, cancellationToken)).Demand().Changes is not { Count: > 0 } changes)
            {
                break;
            }

            _segments[++_end] = (changes.Count(change => isRelevant(change)), changes.Min(change => change.Time));
        }

        _bySite = positions.ToDictionary(position => position.Key, position =>
        {
            (int Changes, DateTimeOffset Oldest)[] waiting =
                [.. _segments.Where(segment => segment.Key > position.Value && segment.Value.Changes > 0).Select(segment => segment.Value)];
            return (waiting.Sum(segment => (long)segment.Changes), waiting.Length == 0 ? null : (DateTimeOffset?)waiting[0].Oldest);
        });
    }
}
