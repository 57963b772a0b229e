using System.Text.Json;
using Cairn.Federation.Formats;
using Cairn.Federation.Rules;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Documents;
using Cairn.Objects.Sites;
using Cairn.Primitives.Scheduling;

namespace Cairn.Federation.Items;

/// <summary>Gives each change of a shared item a stamp, and merges the later changes of other sites into it.</summary>
/// <remarks>
/// Purpose: whoever changes a bucket or a user needs to know nothing of sites. An item whose fingerprint differs from its entry in the
/// ledger was changed here.
/// Steps for a change of another site: (1) the entry says that it is pending; (2) the item is changed; (3) the entry gets the stamp.
/// Failure: cut off after (1), a changed item is stamped just above the pending change. So it does not pass for a new one, which
/// would win against changes that really were later.
/// Concurrency: any caller, one at a time on a node; between nodes, entries are changed by compare-and-set.
/// </remarks>
internal sealed class ItemLedger(SiteContext site, IReadOnlyList<ISharedItems> sources)
{
    private const string Folder = ReplicaCatalog.SharedDocumentPrefix + "items/";

    /// <summary>Exists once all items that the store had before it became a site have their entries.</summary>
    private const string Begun = "sites/ledger";

    private const int PageSize = 1000;

    /// <summary>Each lost attempt means that another node got on, so a few are enough for a change of some items.</summary>
    private const int MostAttempts = 8;

    /// <summary>News of a change on another node can get lost.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly AsyncLock _turn = new(1);
    private Dictionary<string, Row> _rows = [];
    private (long Changes, long Time)? _read;

    private volatile HashSet<string> _buckets = [];

    // The last write lost against that of another node.
    private bool _isOvertaken;

    /// <summary>Changes when an item does, as far as this node has looked.</summary>
    public string Digest { get; private set; } = "";

    /// <summary>The rules of the buckets that have their own, as far as this node has looked.</summary>
    public IReadOnlyList<(string Bucket, string Json)> BucketRules { get; private set; } = [];

    /// <summary>Why an item could not be put, the last time that happened.</summary>
    public string? LastFailure { get; private set; }

    /// <summary>All items, by name. Read them only while the ledger is locked.</summary>
    public IEnumerable<ItemChange> Items => _rows.Keys.Order(StringComparer.Ordinal).Select(Get);

    /// <summary>Returns an item, without a stamp if it is unknown. Call it only while the ledger is locked.</summary>
    public ItemChange Get(string name) => ChangeOf(name, _rows.GetValueOrDefault(name));

    /// <summary>Whether this site has a shared bucket, as far as this node has looked.</summary>
    public bool HasBucket(string name) => _buckets.Contains(name);

    /// <summary>Looks for changes, where there may be some.</summary>
    public async ValueTask RefreshAsync(CancellationToken cancellationToken)
    {
        if (!IsFresh())
        {
            await WithRowsAsync(() => ValueTask.FromResult(true), cancellationToken);
        }
    }

    /// <summary>All items as they are now, by name.</summary>
    public ValueTask<IReadOnlyList<ItemChange>> ListAsync(CancellationToken cancellationToken) => WithRowsAsync(
        () => ValueTask.FromResult<IReadOnlyList<ItemChange>>([.. Items]),
        cancellationToken);

    /// <summary>
    /// Locks the ledger, gets a plan, and makes those of its changes that are later than this site's.
    /// </summary>
    /// <returns>The names of those that have to wait.</returns>
    public ValueTask<IReadOnlyList<string>> ApplyAsync(
        Func<ValueTask<ItemPlan>> planAsync, CancellationToken cancellationToken) =>
        WithRowsAsync<IReadOnlyList<string>>(
            async () =>
            {
                ItemPlan plan = await planAsync();
                List<string> waiting = [.. plan.Held];
                if (plan is { Changes: [], Restrictions: [] })
                {
                    return waiting;
                }

                _read = null;
                foreach (ItemChange change in plan.Restrictions)
                {
                    await RestrictAsync(change, cancellationToken);
                }

                List<string> postponed = [];
                foreach (ItemChange change in plan.Changes)
                {
                    // Settings stay until it is known whether their bucket does. And a bucket becomes its namesake only with its settings.
                    bool isBelow = postponed.Exists(name => change.Name.StartsWith(name + "/", StringComparison.Ordinal)
                        || BucketNamesakes.ItemOf(name) == change.Name);
                    ItemOutcome outcome =
                        isBelow ? ItemOutcome.Postponed : await TryApplyAsync(change, plan, cancellationToken);
                    if (outcome is ItemOutcome.Postponed or ItemOutcome.Partial)
                    {
                        waiting.Add(change.Name);
                    }

                    if (outcome == ItemOutcome.Postponed)
                    {
                        postponed.Add(change.Name);
                    }
                }

                // The next local change needs the fingerprints of the fields that were just put.
                await CaptureAsync(cancellationToken);
                return waiting;
            },
            cancellationToken);

    private bool IsFresh() =>
        _read is { } read && read.Changes == site.Replicas.ItemChanges && site.Time.GetElapsedTime(read.Time) < Patience;

    private ValueTask<T> WithRowsAsync<T>(Func<ValueTask<T>> work, CancellationToken cancellationToken) => _turn.RunAsync(
        async () =>
        {
            for (int attempt = 1; ; attempt++)
            {
                try
                {
                    _isOvertaken = false;
                    if (!IsFresh())
                    {
                        (long, long) mark = (site.Replicas.ItemChanges, site.Time.GetTimestamp());
                        _read = null;
                        await CaptureAsync(cancellationToken);
                        _read = mark;
                    }

                    return await work();
                }
                catch (IOException) when (_isOvertaken && attempt < MostAttempts)
                {
                    // All nodes of a site note a change as soon as they hear of it. A client may be waiting for this one.
                    _read = null;
                }
            }
        },
        cancellationToken);

    private async ValueTask CaptureAsync(CancellationToken cancellationToken)
    {
        // The ledger first: an entry that is still as it was read here says that nobody has put the item meanwhile.
        _rows = await ReadLedgerAsync(cancellationToken);
        Dictionary<string, SharedItem> items = [];
        foreach (ISharedItems source in sources)
        {
            foreach ((string name, SharedItem item) in await source.ReadAsync(cancellationToken))
            {
                items[name] = item;
            }
        }

        // These entries stay as they are, and other sites hear nothing of them.
        _rows = _rows.Where(row => !SourceOf(row.Key)!.IsUnknown(row.Key)).ToDictionary();
        bool isFirst = (await site.Store.Documents.FindAsync(Begun, cancellationToken)).OrNone().Demand() is null;
        long now = isFirst ? ItemStamp.BeforeJoining : site.Time.GetUtcNow().UtcTicks;
        foreach (string name in items.Keys.Union(_rows.Keys).Order(StringComparer.Ordinal).ToList())
        {
            await CaptureAsync(name, items.GetValueOrDefault(name), now, cancellationToken);
        }

        if (isFirst)
        {
            (await site.Store.Documents.UpdateAsync(Begun, present => present is null ? [.. "{}"u8] : null, cancellationToken)).OrNone()
                .Demand();
        }

        _buckets = [.. items.Where(item => item.Value.Instance is not null).Select(item => BucketNamesakes.BucketOf(item.Key))];
        BucketRules =
        [
            .. items.Where(item => item.Key == $"{BucketNamesakes.ItemOf(item.Key)}/setting-{ReplicationRules.Setting}")
                .Select(item => (BucketNamesakes.BucketOf(item.Key), item.Value.Content)),
        ];
        Digest = ItemDigest.Compute(_rows.Select(row => KeyValuePair.Create(row.Key, row.Value.Entry.Stamp)));
    }

    private async ValueTask CaptureAsync(string name, SharedItem? item, long now, CancellationToken cancellationToken)
    {
        Row? row = _rows.GetValueOrDefault(name);
        LedgerEntry? entry = row?.Entry;
        IItemFields? fields = SourceOf(name)?.FindFields(name);
        if (entry is not null && entry.Fingerprint == item?.Fingerprint && (entry.Instance ?? item?.Instance) == item?.Instance)
        {
            _rows[name] = row! with { Content = item?.Content };
            LedgerEntry full = entry with { Prints = entry.Prints ?? ItemMerge.ComputePrints(fields, item), Instance = item?.Instance };
            await (full == entry ? ValueTask.CompletedTask : WriteAsync(name, full, item?.Content, cancellationToken));

            return;
        }

        long ticks = entry?.Pending is { } pending ? pending.Ticks + 1 : Math.Max(now, (entry?.Stamp.Ticks ?? 0) + 1);
        ItemStamp stamp = new(ticks, site.Id);
        Dictionary<string, string>? prints = ItemMerge.ComputePrints(fields, item);
        ItemHistory? history = fields is null || ticks == ItemStamp.BeforeJoining ? null : ItemMerge.Note(entry, prints, stamp);
        BucketLife? life = item?.Instance is { } created && entry?.Pending is null
            ? BucketLife.Begin(created, entry is null ? null : entry.Life ?? BucketLife.Unknown)
            : entry?.Life;
        LedgerEntry changed = new(stamp, item?.Fingerprint, null)
        {
            History = history, Prints = prints, Life = life, Instance = item?.Instance,
        };
        await WriteAsync(name, changed, item?.Content, cancellationToken);
    }

    private static ItemChange ChangeOf(string name, Row? row) => new(name, row?.Entry.Stamp ?? default, row?.Content)
    {
        History = row?.Entry.History,
        Life = row?.Content is not null && BucketNamesakes.ItemOf(name) == name ? row.Entry.Life ?? BucketLife.Unknown : null,
        Instance = row?.Entry.Instance,
    };

    private async ValueTask<Dictionary<string, Row>> ReadLedgerAsync(CancellationToken cancellationToken)
    {
        Dictionary<string, Row> rows = [];
        for (string? after = ""; after is not null;)
        {
            DocumentPage page = (await site.Store.Documents.ListAsync(Folder, after, PageSize, cancellationToken)).Demand();
            foreach (Document document in page.Documents.Where(document => SourceOf(document.Name[Folder.Length..]) is not null))
            {
                rows[document.Name[Folder.Length..]] = new Row(document, SiteContext.Decode(document, SiteJson.Default.LedgerEntry)!, null);
            }

            after = page.Next;
        }

        return rows;
    }

    // Null: the item is none of this site's business, and is neither taken in nor passed on.
    private ISharedItems? SourceOf(string name) =>
        name.StartsWith(ReplicaCatalog.BucketItemPrefix, StringComparison.Ordinal)
        && !site.Shares(BucketNamesakes.BucketOf(name))
            ? null
            : sources.FirstOrDefault(source => name.StartsWith(source.Prefix, StringComparison.Ordinal));

    private bool IsNewIdentity(string name, string? present, string content) =>
        site.Identities is { } identities && identities.Includes(name)
        && identities.FindIdentity(name, content) != (present is null ? null : identities.FindIdentity(name, present));

    /// <summary>
    /// Applies only what a change takes away. The item keeps its stamp, so the rest is fetched again.
    /// </summary>
    private async ValueTask RestrictAsync(ItemChange change, CancellationToken cancellationToken)
    {
        string name = change.Name;
        if (_rows.GetValueOrDefault(name) is not { Content: { } present, Entry: var entry }
            || SourceOf(name) is not { } source || source.FindFields(name) is not { } fields
            || ItemMerge.Merge(fields, Get(name), change, site.Id).Content is not { } merged
            || IsNewIdentity(name, present, merged)
            || ItemMerge.Restrict(fields, present, merged) is not { } content)
        {
            return;
        }

        try
        {
            // Otherwise another node, or this one after a crash, would take the result for a new local change.
            await WriteAsync(name, entry with { Pending = entry.Stamp }, present, cancellationToken);
            (ItemOutcome outcome, string? print) =
                await source.PutAsync(name, content, entry.Fingerprint, cancellationToken);
            if (outcome is ItemOutcome.Done or ItemOutcome.Partial && print != entry.Fingerprint)
            {
                entry = entry with { Fingerprint = print, Prints = null };
            }

            await WriteAsync(name, entry, outcome == ItemOutcome.Done ? content : present, cancellationToken);
        }
        catch (Exception failure) when (SiteWork.IsExpected(failure) && !_isOvertaken)
        {
            LastFailure = $"{name}: {failure.Message}";
        }
    }

    private ValueTask<(ItemOutcome Outcome, string? Fingerprint)> PutAsync(
        ItemChange change, Row? row, ItemPlan plan, CancellationToken cancellationToken) =>
        change.Content is { } content && IsNewIdentity(change.Name, row?.Content, content)
            ? site.Identities!.ReplaceAsync(
                change.Name, content, row?.Entry.Fingerprint, plan.FindRemote, cancellationToken)
            : SourceOf(change.Name)!.PutAsync(change.Name, change.Content, row?.Entry.Fingerprint, cancellationToken);

    private async ValueTask<ItemOutcome> TryApplyAsync(
        ItemChange change, ItemPlan plan, CancellationToken cancellationToken)
    {
        Row? row = _rows.GetValueOrDefault(change.Name);
        LedgerEntry before = row?.Entry ?? new LedgerEntry(default, null, null);
        if (!change.Stamp.IsAfter(before.Stamp) || SourceOf(change.Name) is not { } source)
        {
            return ItemOutcome.Done;
        }

        if (source.IsUnknown(change.Name))
        {
            LastFailure = $"{change.Name}: Its record at this site is malformed, or a newer release wrote it.";
            return ItemOutcome.Postponed;
        }

        if (change.Stamp.Ticks > DateTimeOffset.MaxValue.UtcTicks
            || !site.Replicas.Stamps.Admits(new DateTimeOffset(Math.Max(change.Stamp.Ticks, 0), TimeSpan.Zero)))
        {
            return ItemOutcome.Postponed;
        }

        if (plan.HasForeignReference(change))
        {
            await RestrictAsync(change, cancellationToken);
            return ItemOutcome.Partial;
        }

        change = ItemMerge.Merge(source.FindFields(change.Name), ChangeOf(change.Name, row), change, site.Id);
        (ItemOutcome outcome, string? fingerprint) = (ItemOutcome.Done, before.Fingerprint);
        if (row?.Content != change.Content)
        {
            LedgerEntry pending = before with { Pending = change.Stamp, Life = change.Life ?? before.Life };
            await WriteAsync(change.Name, pending, row?.Content, cancellationToken); // (1)
            try
            {
                (outcome, fingerprint) = await PutAsync(change, row, plan, cancellationToken); // (2)
            }
            catch (Exception failure) when (SiteWork.IsExpected(failure))
            {
                // It stays pending, and holds up no other item and no object.
                LastFailure = $"{change.Name}: {failure.Message}";
                return ItemOutcome.Postponed;
            }
        }

        if (outcome == ItemOutcome.Partial && fingerprint != before.Fingerprint)
        {
            // The old stamp makes the site fetch the change again. The new fingerprint keeps it from counting as a local change.
            before = before with { Fingerprint = fingerprint, Prints = null };
        }

        LedgerEntry after = new(change.Stamp, fingerprint, null)
        {
            History = change.History,
            Prints = fingerprint == before.Fingerprint ? before.Prints : null,
            Life = change.Content is null ? before.Life : change.Life,
            Instance = fingerprint == before.Fingerprint ? before.Instance : null,
        };
        await (outcome == ItemOutcome.Done // (3)
            ? WriteAsync(change.Name, after, change.Content, cancellationToken)
            : WriteAsync(change.Name, before with { Pending = null }, row?.Content, cancellationToken));
        if (outcome == ItemOutcome.Refused)
        {
            await RenewAsync(change, cancellationToken);
        }

        return outcome;
    }

    // The item itself comes last: until then, whoever goes on after a crash is refused again.
    private async ValueTask RenewAsync(ItemChange refused, CancellationToken cancellationToken)
    {
        long least = Math.Max(site.Time.GetUtcNow().UtcTicks, refused.Stamp.Ticks + 1);
        foreach ((string name, Row row) in _rows
            .Where(row => row.Key == refused.Name
                || (row.Value.Content is not null && row.Key.StartsWith(refused.Name + "/", StringComparison.Ordinal)))
            .OrderByDescending(row => row.Key, StringComparer.Ordinal)
            .ToList())
        {
            ItemStamp stamp = new(Math.Max(least, row.Entry.Stamp.Ticks + 1), site.Id);
            await WriteAsync(name, row.Entry with { Stamp = stamp, History = null }, row.Content, cancellationToken);
        }
    }

    private async ValueTask WriteAsync(string name, LedgerEntry entry, string? content, CancellationToken cancellationToken)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(entry, SiteJson.Default.LedgerEntry);
        DocumentResult written = _rows.TryGetValue(name, out Row? row)
            ? await site.Store.Documents.ReplaceAsync(row.Document, json, cancellationToken)
            : await site.Store.Documents.CreateAsync(Folder + name, json, cancellationToken);
        _isOvertaken = written.Error == ObjectError.PreconditionFailed;
        _rows[name] = written.IsOk ? new Row(written.Document, entry, content)
            : throw new IOException(_isOvertaken
                ? $"Another node recorded a change to {name} at the same time."
                : $"The store returned {written.Error}.");
    }

    private sealed record Row(Document Document, LedgerEntry Entry, string? Content)
    {
        public override string ToString() => Document.Name;
    }
}
