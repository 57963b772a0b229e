using Cairn.Federation.Formats;
using Cairn.Federation.Rules;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Items;

/// <summary>Decides what becomes of two buckets that have the same name and owner at two sites, but were created apart.</summary>
/// <remarks>
/// Invariant: no object comes under the settings of a namesake that grant access, delete or send it elsewhere, unless its own bucket
/// has the same ones or an administrator has chosen them.
/// Concurrency: use it only while the ledger is locked. See: docs/design/sites.md.
/// </remarks>
internal sealed class BucketNamesakes(ItemLedger ledger, RemoteItems remote, ulong site)
{
    /// <summary>Tags grant access through the conditions of policies, such as those of the Kubernetes operator's keys.</summary>
    private static readonly string[] GuardedParts =
    [
        "tags", "setting-acl", "setting-lifecycle", "setting-ownershipControls", "setting-policy", "setting-publicAccessBlock",
        "setting-website", "setting-" + ReplicationRules.Setting,
    ];

    /// <summary>The buckets for which an administrator must choose.</summary>
    public List<string> Clashes { get; } = [];

    /// <summary>Returns the item of the bucket to which an item belongs, or null if it belongs to none.</summary>
    public static string? ItemOf(string name) => !name.StartsWith(ReplicaCatalog.BucketItemPrefix, StringComparison.Ordinal) ? null
        : name.IndexOf('/', ReplicaCatalog.BucketItemPrefix.Length) is >= 0 and var end ? name[..end]
        : name;

    public static string BucketOf(string item) => item[ReplicaCatalog.BucketItemPrefix.Length..].Split('@')[0];

    /// <summary>Whether both sites have the bucket, and the two are not known to be the same.</summary>
    public static bool Differ(ItemChange? ours, ItemChange theirs) =>
        ours?.Life is { } own && theirs.Life is { } other && ours.Stamp != theirs.Stamp && !own.IsSame(other);

    /// <summary>Replaces the changes of namesakes in a plan.</summary>
    /// <param name="plan">What would be taken from the other site if its buckets were the same.</param>
    /// <param name="empty">The items of those namesakes that have no versions here.</param>
    public ItemPlan Plan(ItemPlan plan, IReadOnlySet<string> empty)
    {
        List<ItemChange> forced = [];
        List<string> held = [];
        foreach ((ItemChange ours, ItemChange theirs) in ListPairs())
        {
            (BucketLife own, BucketLife other) = (ours.Life!, theirs.Life!);
            bool isLater = ours.Stamp.IsAfter(theirs.Stamp);
            bool isOverruled = other.Overrules(own) && !(own.Overrules(other) && isLater);
            string[] guarded = [.. GuardedParts.Select(part => $"{ours.Name}/{part}")];
            bool isBare = !own.Replaces(other) && guarded.All(name => ledger.Get(name).Content is null);
            if (own.Overrules(other) && !isOverruled)
            {
                held.Add(ours.Name);
            }
            else if (!isOverruled && guarded.All(name => ledger.Get(name).Content == GetRemote(name).Content))
            {
                forced.Add(Renew(ours, theirs, isLater ? own.Merge(other) : other.Merge(own)));
            }
            else if (isOverruled || (empty.Contains(ours.Name) && (other.Replaces(own) || isBare)))
            {
                forced.AddRange(Choose(ours.Name, takesTheirs: true));
                forced.Add(isLater ? Renew(ours, theirs, other) : theirs);
            }
            else
            {
                held.Add(ours.Name);
                Clashes.Add(BucketOf(ours.Name));
            }
        }

        IEnumerable<ItemChange> rest = plan.Changes.Where(change => !held.Contains(ItemOf(change.Name)!));
        return plan with { Changes = [.. forced.UnionBy(rest, change => change.Name)], Held = [.. plan.Held, .. held] };
    }

    /// <summary>Plans the changes by which this site's settings replace those of the chosen namesakes.</summary>
    public IEnumerable<ItemChange> PlanKeeping(Func<string, bool> isChosen) =>
        ListPairs().Where(pair => isChosen(BucketOf(pair.Ours.Name))).SelectMany(pair => Choose(pair.Ours.Name, takesTheirs: false)
            .Append(Renew(pair.Ours, pair.Theirs, pair.Ours.Life!.Overrule(pair.Theirs.Life!))));

    private IEnumerable<(ItemChange Ours, ItemChange Theirs)> ListPairs() => remote.Buckets.Values
        .Select(theirs => (Ours: ledger.Get(theirs.Name), Theirs: theirs)).Where(pair => Differ(pair.Ours, pair.Theirs));

    private ItemChange GetRemote(string name) => remote.Settings.GetValueOrDefault(name) ?? new ItemChange(name, default, null);

    private ItemChange Renew(ItemChange ours, ItemChange theirs, BucketLife life) =>
        ours with { Stamp = new ItemStamp(Math.Max(ours.Stamp.Ticks, theirs.Stamp.Ticks) + 1, site), Life = life };

    // The removal of any other setting belongs to a former bucket, so it must not reach the chosen one.
    private IEnumerable<ItemChange> Choose(string bucket, bool takesTheirs) =>
        from name in ledger.Items.Select(item => item.Name).Union(remote.Settings.Keys).Order(StringComparer.Ordinal)
        where name != bucket && ItemOf(name) == bucket
        let ours = ledger.Get(name)
        let theirs = GetRemote(name)
        let chosen = takesTheirs ? theirs : ours
        where ours.Content != theirs.Content
            && (chosen.Content is not null || GuardedParts.Any(part => name == $"{bucket}/{part}"))
        select ItemMerge.Overrule(ours, theirs, site) with { Content = chosen.Content };
}
