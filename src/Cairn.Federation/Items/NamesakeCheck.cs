using Cairn.Federation.Formats;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Items;

/// <summary>
/// Finds the names that mean different things at two sites, and plans an exchange that keeps them apart.
/// </summary>
/// <remarks>
/// Invariant: a key, a membership or a role's trust is taken from another site only while the user whom it names is the
/// same user at both sites.
/// Concurrency: use it only while the ledger is locked.
/// See: docs/design/sites.md.
/// </remarks>
internal sealed class NamesakeCheck(
    ISharedIdentities identities, ItemLedger ledger, RemoteItems remote, JoinState state)
{
    private readonly HashSet<ulong> _authors = [.. ledger.Items.Select(item => item.Stamp.Site)];
    private readonly HashSet<string> _namesakes = [.. state.Namesakes];

    // Without this cache, a large group would be compared once for each member.
    private readonly Dictionary<string, bool> _alike = [];

    /// <summary>For each user and policy, the items that refer to it at either site.</summary>
    public ILookup<string, string> Referrers => field ??= (
        from item in ledger.Items.Concat(remote.Identities.Values)
        where item.Content is not null && identities.Includes(item.Name)
        from target in identities.GetReferences(item.Name, item.Content!)
        select (target, item.Name)).ToLookup(pair => pair.target, pair => pair.Name);

    public SortedSet<string> Clashes =>
        field ??= new(remote.Identities.Values.Where(IsClash).Select(item => item.Name), StringComparer.Ordinal);

    public bool IsAtBothSites(string name) => ledger.Get(name).Content is not null && FindRemote(name) is not null;

    /// <summary>Whether the administrator has ended a clash that stopped the join by removing one of the two.</summary>
    public bool IsChosenByRemoval(string name) => _namesakes.Contains(name) && !IsAtBothSites(name)
        && remote.Identities.TryGetValue(name, out ItemChange? theirs) && IsUndecided(ledger.Get(name), theirs);

    public ItemPlan Plan(ulong site)
    {
        HashSet<string> held = [.. Clashes, .. remote.Unsettled];
        IEnumerable<ItemChange> survivors =
            from theirs in remote.Identities.Values
            where IsChosenByRemoval(theirs.Name)
            let ours = ledger.Get(theirs.Name)
            select ItemMerge.Overrule(ours, theirs, site) with { Content = ours.Content ?? theirs.Content };

        // An item may have changed here since the fetch. Even a restriction could then bring back its former secret.
        IEnumerable<ItemChange> later = remote.Later.Where(item => item.Stamp.IsAfter(ledger.Get(item.Name).Stamp));
        ItemChange[] changes =
        [
            .. survivors.UnionBy(later, item => item.Name).Where(item => !held.Contains(item.Name))
                .OrderBy(item => item.Name, StringComparer.Ordinal),
        ];

        // An older release drops the fields that it does not know, but keeps the stamp.
        IEnumerable<ItemChange> incomplete = remote.Identities.Values.Where(theirs =>
            ledger.Get(theirs.Name) is var ours && ours.Stamp == theirs.Stamp && ours.Content != theirs.Content);

        // Replaced users go first, so that their keys never see the policies that come with their successors.
        ItemChange[] replaced =
        [
            .. changes.Where(
                item => IsAtBothSites(item.Name) && IsOtherIdentity(item.Name) && Referrers.Contains(item.Name)),
        ];
        IEnumerable<ItemChange> early = changes.Where(item => replaced.Length > 0 && identities.Includes(item.Name));
        return new ItemPlan([.. replaced.UnionBy(changes, item => item.Name)])
        {
            Restrictions = [.. incomplete, .. early],
            Held = held,
            HasForeignReference = item => item.Content is not null && item.Content == FindRemote(item.Name)
                && identities.GetReferences(item.Name, item.Content)
                    .Any(target => Clashes.Contains(target) || IsOtherIdentity(target)),
            FindRemote = name => remote.Identities.TryGetValue(name, out ItemChange? theirs)
                && !ItemMerge.Overrules(ledger.Get(name), theirs) ? theirs.Content : null,
        };
    }

    private string? FindRemote(string name) => remote.Identities.GetValueOrDefault(name)?.Content;

    /// <summary>Whether this site has a user or key of this name that the other site does not have.</summary>
    private bool IsOtherIdentity(string name) => identities.Includes(name)
        && ledger.Get(name).Content is { } ours && identities.FindIdentity(name, ours) is { } identity
        && (FindRemote(name) is not { } theirs || identities.FindIdentity(name, theirs) != identity);

    private static bool IsUndecided(ItemChange ours, ItemChange theirs) =>
        ours.Stamp != default && theirs.Stamp != default
        && ours.Stamp != theirs.Stamp && ours.Content != theirs.Content
        && !ItemMerge.Overrules(ours, theirs) && !ItemMerge.Overrules(theirs, ours);

    private bool IsClash(ItemChange theirs)
    {
        string name = theirs.Name;
        ItemChange ours = ledger.Get(name);
        if (!IsUndecided(ours, theirs) || IsChosenByRemoval(name))
        {
            return false;
        }

        bool isOther = theirs.Content is not null && IsOtherIdentity(name);
        if (!AreUnrelated(ours.Stamp, theirs.Stamp) && !(isOther && ItemMerge.AreCreatedApart(ours, theirs)))
        {
            return false;
        }

        // Two users are interchangeable only if their keys, groups and roles are, as after one file was applied twice.
        return !IsAlike(name) || (isOther && !Referrers[name].All(IsAlike));
    }

    /// <summary>Whether two changes come from stores that knew nothing of each other.</summary>
    private bool AreUnrelated(ItemStamp ours, ItemStamp theirs)
    {
        bool isOursNew = !state.IsJoined && !remote.Authors.Contains(ours.Site);
        bool isTheirsNew = !state.IsJoined && !_authors.Contains(theirs.Site);
        return (ours.Ticks, theirs.Ticks) switch
        {
            (ItemStamp.BeforeJoining, ItemStamp.BeforeJoining) => true,
            (ItemStamp.BeforeJoining, _) => isOursNew,
            (_, ItemStamp.BeforeJoining) => isTheirsNew,
            _ => isOursNew && isTheirsNew,
        };
    }

    private bool IsAlike(string name)
    {
        if (!_alike.TryGetValue(name, out bool isAlike))
        {
            isAlike = IsAtBothSites(name) && identities.AreAlike(ledger.Get(name).Content!, FindRemote(name)!);
            _alike[name] = isAlike;
        }

        return isAlike;
    }
}
