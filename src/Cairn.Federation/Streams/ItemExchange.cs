using System.Collections.Concurrent;
using Cairn.Cluster.Transport;
using Cairn.Federation.Formats;
using Cairn.Federation.Items;
using Cairn.Federation.Members;
using Cairn.Federation.Wire;
using Cairn.Objects.Sites;
using Cairn.Primitives.Ids;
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

    public JoinGuard Guard { get; } = new(site, links, ledger);

    /// <summary>The items of a site that wait here.</summary>
    public IReadOnlyList<string> GetWaiting(ulong other) => _partners.GetValueOrDefault(other)?.Waiting ?? [];

    /// <summary>The buckets that clash with their namesakes at a site.</summary>
    public IReadOnlyList<string> GetClashes(ulong other) => _partners.GetValueOrDefault(other)?.Clashes ?? [];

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
                    await ExchangeAsync(from, partner, cancellationToken);
                }

                return partner.Waiting;
            },
            cancellationToken);

        bool IsDone() => members.FindHeard(from.Id)?.Greeting.Items == partner.Digest
            && partner.OwnWire == members.Own.Wire
            && partner.OwnDigest == ledger.Digest
            && (partner.Waiting.Count == 0 || site.Time.GetElapsedTime(partner.Time) < RetryPause);
    }

    public async ValueTask<Parcel<SiteCalls.ItemList>> AnswerAsync(
        SiteMember from, Parcel<SiteCalls.ItemList> request, CancellationToken cancellationToken)
    {
        IReadOnlyList<ItemChange> all = await ListForAsync(from, cancellationToken);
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

    /// <summary>Makes the settings of this site's buckets replace those of their namesakes at another site.</summary>
    /// <returns>The names of those buckets.</returns>
    public async ValueTask<IEnumerable<string>> KeepBucketsAsync(
        SiteMember other, Func<string, bool> isChosen, CancellationToken cancellationToken)
    {
        RemoteItems remote = await ReadAsync(other, readsAll: false, cancellationToken);
        ItemChange[] changes = [];
        IReadOnlyList<string> waiting = await ledger.ApplyAsync(
            () => new(new ItemPlan(changes = [.. new BucketNamesakes(ledger, remote, site.Id).PlanKeeping(isChosen)])), cancellationToken);
        return changes.Where(change => change.Life is not null).Select(change => change.Name).Except(waiting)
            .Select(BucketNamesakes.BucketOf);
    }

    /// <summary>Makes this site's version of clashing items replace that of another site.</summary>
    /// <returns>The names of those items, as administrators know them.</returns>
    public async ValueTask<IEnumerable<string>> KeepAsync(
        SiteMember other, Func<string, bool> isChosen, CancellationToken cancellationToken)
    {
        if (links.GetVersion(other) < ProtocolRange.WithRecovery)
        {
            throw new IOException($"Site {other.Name} runs an older version, which would give the keys of a replaced "
                + "user to the namesake. Upgrade all nodes of that site first.");
        }

        RemoteItems remote = await ReadAsync(other, readsAll: false, cancellationToken);
        List<string> kept = [];
        IReadOnlyList<string> waiting = await ledger.ApplyAsync(
            async () =>
            {
                ItemPlan plan = await Guard.PlanKeepingAsync(other, remote, isChosen, cancellationToken);
                kept.AddRange(plan.Changes.Select(change => change.Name));
                return plan;
            },
            cancellationToken);
        return kept.Except(waiting).Select(site.Identities!.Describe);
    }

    /// <summary>
    /// Release 0.3.0 does not look for clashes, so this site does that before it hands anything out.
    /// </summary>
    private async ValueTask<IReadOnlyList<ItemChange>> ListForAsync(SiteMember to, CancellationToken cancellationToken)
    {
        if (to.Wire is not null || site.Identities is not { } identities)
        {
            IReadOnlyList<ItemChange> all = await ledger.ListAsync(cancellationToken);
            await Guard.CheckVersionAsync(to, all, cancellationToken);
            return all;
        }

        JoinState state = await Guard.FindAsync(to, cancellationToken);
        Partner partner = _partners.GetOrAdd(to.Id, _ => new Partner());
        try
        {
            await FetchAsync(to, cancellationToken);
            partner.FailingSince = null;
        }
        catch (IOException) when (state.IsJoined)
        {
            // After a partition, the member may connect first. If this site still cannot fetch from it after the
            // timeout, the member gets the items unchecked, because they may include revocations.
            long since = partner.FailingSince ??= site.Time.GetTimestamp();
            if (site.Time.GetElapsedTime(since) < site.Options.FailureAfter)
            {
                throw;
            }
        }

        HashSet<string> clashes = [.. (await Guard.FindAsync(to, cancellationToken)).Clashes];
        return [.. (await ledger.ListAsync(cancellationToken)).Select(WithoutClashes).OfType<ItemChange>()];

        // A group or role is still sent, because its change may remove somebody else.
        ItemChange? WithoutClashes(ItemChange item)
        {
            if (clashes.Count == 0 || item.Content is not { } content || !identities.Includes(item.Name)
                || !identities.GetReferences(item.Name, content).Append(item.Name).Any(clashes.Contains))
            {
                return item;
            }

            return identities.FindIdentity(item.Name, content) is null
                ? item with { Content = identities.OmitUsers(item.Name, content, clashes) }
                : null;
        }
    }

    /// <summary>
    /// Fetches the later changes of a site, and those of its identities that may differ from this site's.
    /// </summary>
    private async ValueTask<RemoteItems> ReadAsync(SiteMember from, bool readsAll, CancellationToken cancellationToken)
    {
        Dictionary<string, ItemChange> own =
            (await ledger.ListAsync(cancellationToken)).ToDictionary(item => item.Name);
        RemoteItems remote = new();
        List<ItemChange> wanted = [];
        HashSet<string> namesakes = [];
        for (string? after = ""; after is not null;)
        {
            (IReadOnlyList<ItemChange> page, after) = await AskAsync(new([], after));
            foreach (ItemChange item in page.Where(item => item.Stamp != default))
            {
                remote.Authors.Add(item.Stamp.Site);
                if (item.Life is not null)
                {
                    // A bucket's item is listed before its settings.
                    remote.Buckets[item.Name] = item with { Content = "" };
                    namesakes.UnionWith(BucketNamesakes.Differ(own.GetValueOrDefault(item.Name), item) ? [item.Name] : []);
                }

                if (IsIdentity(item) && item.Stamp == StampOf(item) && !readsAll)
                {
                    remote.Identities[item.Name] = own[item.Name];
                }
                else if (IsIdentity(item) || IsOfNamesake(item) || item.Stamp.IsAfter(StampOf(item)))
                {
                    wanted.Add(item);
                }
            }
        }

        Dictionary<string, ItemStamp> listed = wanted.ToDictionary(item => item.Name, item => item.Stamp);
        wanted.ForEach(item => remote.Stamps.Remove(item.Name));
        while (wanted.Count > 0 && (await AskAsync(new([.. wanted.Take(PageSize)], null))).Items is { Count: > 0 } some)
        {
            remote.Later.AddRange(some.Where(item => item.Stamp.IsAfter(StampOf(item))));
            some.Where(IsOfNamesake).ToList().ForEach(item => remote.Settings[item.Name] = item);
            foreach (ItemChange item in some.Where(IsIdentity))
            {
                remote.Identities[item.Name] = item;
                if (item.Content is not null && item.Stamp != listed.GetValueOrDefault(item.Name))
                {
                    remote.Unsettled.Add(item.Name);
                }
            }

            wanted = [.. wanted.ExceptBy(some.Select(item => item.Name), item => item.Name)];
        }

        return remote;

        bool IsIdentity(ItemChange item) => site.Identities?.Includes(item.Name) == true;

        bool IsOfNamesake(ItemChange item) => namesakes.Contains(BucketNamesakes.ItemOf(item.Name) ?? "");

        ItemStamp StampOf(ItemChange item) => own.GetValueOrDefault(item.Name)?.Stamp ?? default;

        async ValueTask<SiteCalls.ItemList> AskAsync(SiteCalls.ItemList request)
        {
            SiteCalls.ItemList answer = (await links.CallAsync(from, SiteCalls.Items, request, cancellationToken)).Body;
            foreach (ItemChange item in answer.Items)
            {
                remote.Stamps[item.Name] = item.Stamp;
            }

            return answer;
        }
    }

    private async ValueTask ExchangeAsync(SiteMember from, Partner partner, CancellationToken cancellationToken)
    {
        byte? wire = members.Own.Wire;
        HashSet<string> own = [.. (await ledger.ListAsync(cancellationToken)).Select(item => item.Name)];
        RemoteItems remote = await ReadAsync(from, readsAll: partner.OwnWire != wire, cancellationToken);
        foreach (ItemChange change in remote.Later.Where(change => change.Content is null && own.Contains(change.Name)))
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

        HashSet<string> empty = [];
        foreach (ItemChange namesake in remote.Buckets.Values.Where(bucket => remote.Settings.ContainsKey(bucket.Name)))
        {
            empty.UnionWith(await EmptyAsync(BucketNamesakes.BucketOf(namesake.Name), from, cancellationToken) ? [namesake.Name] : []);
        }

        BucketNamesakes? namesakes = null;
        partner.Waiting = await ledger.ApplyAsync(
            async () => (namesakes = new(ledger, remote, site.Id)).Plan(await Guard.PlanAsync(from, remote, cancellationToken), empty),
            cancellationToken);
        partner.Clashes = namesakes!.Clashes;

        // The digest is read first, so that a change during the listing causes another exchange.
        string ownDigest = ledger.Digest;
        IReadOnlyList<ItemChange> items = await ledger.ListAsync(cancellationToken);
        intake.Matches.Replace(from.Id, Match(from, items, remote, partner.Waiting));
        partner.OwnDigest = ownDigest;
        partner.OwnWire = wire;
        partner.Time = site.Time.GetTimestamp();
        partner.Digest = ItemDigest.Compute(remote.Stamps);
    }

    // An older site cannot tell namesakes apart. A new match waits for the bucket's settings, but an existing one does not.
    private Dictionary<string, BucketId> Match(
        SiteMember other, IReadOnlyList<ItemChange> items, RemoteItems remote, IReadOnlyList<string> waiting)
    {
        bool isOlder = remote.Buckets.Count == 0 && links.GetVersion(other) < ProtocolRange.WithIntegrity;
        HashSet<string?> unsettled = [.. waiting.Select(BucketNamesakes.ItemOf)];
        return items.Where(item => item is { Life: not null, Instance: not null })
            .Where(item => isOlder || (remote.Buckets.GetValueOrDefault(item.Name) is { } theirs && !BucketNamesakes.Differ(item, theirs)))
            .Select(item => (Bucket: BucketNamesakes.BucketOf(item.Name), Id: new BucketId(item.Instance!.Value), item.Name))
            .Where(match => !unsettled.Contains(match.Name) || intake.Matches.Find(other.Id, match.Bucket) == match.Id)
            .DistinctBy(match => match.Bucket).ToDictionary(match => match.Bucket, match => match.Id);
    }

    /// <summary>Takes in the removals of a bucket that was deleted elsewhere, until something is found that stays.</summary>
    /// <returns>Whether the bucket is empty now.</returns>
    private async ValueTask<bool> EmptyAsync(string bucket, SiteMember witness, CancellationToken cancellationToken)
    {
        for (WalkCursor? cursor = new(bucket, "", null); cursor?.Bucket == bucket;)
        {
            (IReadOnlyList<SlotState> held, cursor) = await site.Replicas.WalkAsync(cursor, KeysAtOnce, cancellationToken);
            IReadOnlyList<SlotState> known = await intake.LookUpAsync(witness, SiteCalls.Lookup, held, cancellationToken);
            await Task.WhenAll(known.Where(state => state.Writes.Count == 0 && !state.IsUnknown)
                .Select(removal => intake.MergeAsync(witness, removal, drops: 0, isQuick: true, cancellationToken).AsTask()));
            if (held.Zip(known, (here, there) => here.Merge(there)).Any(merged => merged.Writes.Count > 0 || merged.IsUnreadable))
            {
                return false;
            }
        }

        return true;
    }

    private sealed class Partner
    {
        public AsyncLock Turn { get; } = new(1);

        /// <summary>
        /// The digest of what was received. The node that answered may know less than the one that sent a greeting.
        /// </summary>
        public string? Digest { get; set; }

        /// <summary>
        /// This site's version at the last exchange. After an upgrade, all identities are read again.
        /// </summary>
        public byte? OwnWire { get; set; }

        /// <summary>This site's digest after the last exchange. A new bucket here must be compared too.</summary>
        public string? OwnDigest { get; set; }

        public IReadOnlyList<string> Clashes { get; set; } = [];

        public long? FailingSince { get; set; }

        public long Time { get; set; }

        public IReadOnlyList<string> Waiting { get; set; } = [];
    }
}
