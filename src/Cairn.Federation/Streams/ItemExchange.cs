using System.Collections.Concurrent;
using Cairn.Federation.Formats;
using Cairn.Federation.Items;
using Cairn.Federation.Members;
using Cairn.Federation.Wire;
using Cairn.Objects.Sites;
using Cairn.Primitives.Scheduling;

namespace Cairn.Federation.Streams;

/// <summary>Fetches the shared items that another site has changed later than this one, and hands out this site's.</summary>
/// <remarks>Concurrency: any caller; one exchange with each site at a time.</remarks>
internal sealed class ItemExchange(SiteContext site, Membership members, SiteLinks links, ItemLedger ledger, SlotIntake intake)
{
    /// <summary>Characters of content in one answer, beside the first item.</summary>
    private const int MostContent = 1 << 20;

    private const int PageSize = 5000;
    private const int KeysAtOnce = 256;

    /// <summary>Items that have to wait are not asked for more often.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<ulong, Partner> _partners = new();

    /// <summary>The items of a site that wait here.</summary>
    public IReadOnlyList<string> GetWaiting(ulong other) => _partners.GetValueOrDefault(other)?.Waiting ?? [];

    /// <summary>Takes in what a site had when it was last heard of, unless that was done before.</summary>
    /// <returns>The names of the items that have to wait.</returns>
    public async ValueTask<IReadOnlyList<string>> FetchAsync(SiteMember from, CancellationToken cancellationToken)
    {
        Partner partner = _partners.GetOrAdd(from.Id, _ => new Partner());
        return IsDone() ? partner.Waiting : await partner.Turn.RunAsync(
            async () =>
            {
                if (!IsDone())
                {
                    string? digest = members.FindHeard(from.Id)?.Greeting.Items;
                    partner.Waiting = await ExchangeAsync(from, cancellationToken);
                    (partner.Digest, partner.Time) = (digest, site.Time.GetTimestamp());
                }

                return partner.Waiting;
            },
            cancellationToken);

        bool IsDone() => members.FindHeard(from.Id)?.Greeting.Items == partner.Digest
            && (partner.Waiting.Count == 0 || site.Time.GetElapsedTime(partner.Time) < RetryPause);
    }

    public async ValueTask<Parcel<SiteCalls.ItemList>> AnswerAsync(
        SiteMember from, Parcel<SiteCalls.ItemList> request, CancellationToken cancellationToken)
    {
        IReadOnlyList<ItemChange> all = await ledger.ListAsync(cancellationToken);
        HashSet<string> wanted = [.. request.Body.Items.Select(item => item.Name)];
        if (wanted.Count == 0)
        {
            ItemChange[] page = [.. all.Where(item => string.CompareOrdinal(item.Name, request.Body.After) > 0).Take(PageSize)];
            return new SiteCalls.ItemList(
                [.. page.Select(item => item with { Content = null, History = null })], page.Length == PageSize ? page[^1].Name : null);
        }

        long size = 0;
        return new SiteCalls.ItemList(
            [.. all.Where(item => wanted.Contains(item.Name))
                .TakeWhile((item, index) => (size += item.Content?.Length ?? 0) <= MostContent || index == 0)],
            null);
    }

    private async ValueTask<IReadOnlyList<string>> ExchangeAsync(SiteMember from, CancellationToken cancellationToken)
    {
        Dictionary<string, ItemStamp> own = (await ledger.ListAsync(cancellationToken)).ToDictionary(item => item.Name, item => item.Stamp);
        List<ItemChange> wanted = [];
        for (string? after = ""; after is not null;)
        {
            (IReadOnlyList<ItemChange> page, after) = await AskAsync(new([], after));
            wanted.AddRange(page.Where(item => item.Stamp.IsAfter(own.GetValueOrDefault(item.Name))));
        }

        List<ItemChange> changes = [];
        while (wanted.Count > 0 && (await AskAsync(new([.. wanted.Take(PageSize)], null))).Items is { Count: > 0 } some)
        {
            changes.AddRange(some);
            wanted = [.. wanted.ExceptBy(some.Select(item => item.Name), item => item.Name)];
        }

        foreach (ItemChange change in changes.Where(change => change.Content is null && own.ContainsKey(change.Name)))
        {
            if (change.Name.StartsWith(ReplicaCatalog.BucketItemPrefix, StringComparison.Ordinal)
                && change.Name[ReplicaCatalog.BucketItemPrefix.Length..] is var bucket && !bucket.Contains('/', StringComparison.Ordinal))
            {
                // Whoever deleted it knows every removal that emptied it; whoever passes that on may not.
                SiteMember witness = members.Last.Find(change.Stamp.Site) is { } deleter && deleter.Id != site.Id
                    && links.IsConnected(deleter)
                    ? deleter
                    : from;
                await EmptyAsync(bucket.Split('@')[0], witness, cancellationToken);
            }
        }

        return changes.Count == 0 ? [] : await ledger.ApplyAsync(changes, cancellationToken);

        async ValueTask<SiteCalls.ItemList> AskAsync(SiteCalls.ItemList request) =>
            (await links.CallAsync(from, SiteCalls.Items, request, cancellationToken)).Body;
    }

    /// <summary>Takes in the removals of a bucket that was deleted elsewhere, until something is found that stays.</summary>
    private async ValueTask EmptyAsync(string bucket, SiteMember witness, CancellationToken cancellationToken)
    {
        for (WalkCursor? cursor = new(bucket, "", null); cursor?.Bucket == bucket;)
        {
            (IReadOnlyList<SlotState> held, cursor) = await site.Replicas.WalkAsync(cursor, KeysAtOnce, cancellationToken);
            IReadOnlyList<SlotState> known = await intake.LookUpAsync(witness, SiteCalls.Lookup, held, cancellationToken);
            await Task.WhenAll(known.Where(state => state.Writes.Count == 0 && !state.IsUnknown)
                .Select(removal => intake.MergeAsync(witness, removal, drops: 0, cancellationToken).AsTask()));
            if (held.Zip(known, (here, there) => here.Merge(there)).Any(merged => merged.Writes.Count > 0))
            {
                return;
            }
        }
    }

    private sealed class Partner
    {
        public AsyncLock Turn { get; } = new(1);

        public string? Digest { get; set; }

        public long Time { get; set; }

        public IReadOnlyList<string> Waiting { get; set; } = [];
    }
}
