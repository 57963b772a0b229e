using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;

namespace Cairn.Security.Identities.Revocation;

/// <summary>Decides which access keys stem from one source.</summary>
/// <remarks>
/// Invariant: a key is cleared only by a proof, and no proof compares the clocks of nodes.
/// Method: a key's own list decides, unless it has a gap. Then the list of the key that created it decides, if that key
/// is still unchanged. Otherwise, the source's own list may show that it cannot be in the gap.
/// Concurrency: one caller.
/// </remarks>
internal sealed class KeyAncestry(IdentityState state, string source)
{
    private readonly Dictionary<string, Descent> _known = [];

    public Descent Trace(string accessKey)
    {
        HashSet<string> path = [];
        Descent? descent = null;
        for (string name = accessKey; descent is null;)
        {
            CreatorList creators = new(state.AccessKeys[name].CreatedBy);
            if (_known.TryGetValue(name, out Descent known))
            {
                descent = known;
            }
            else if (!path.Add(name) || creators.MayContain(source))
            {
                descent = creators.Names.Contains(source) ? Descent.Certain : Descent.Possible;
            }
            else if (creators.HasGap && FindParent(creators) is { } parent)
            {
                name = parent;
            }
            else
            {
                descent = creators.HasGap && MayBeInGap(creators) ? Descent.Possible : Descent.None;
            }
        }

        foreach (string name in path)
        {
            _known[name] = descent.Value;
        }

        return descent.Value;
    }

    /// <summary>Returns the named creator whose own list accounts for all the other names, or null.</summary>
    private string? FindParent(CreatorList creators)
    {
        foreach (string name in Enumerable.Reverse(creators.Names))
        {
            if (FindUnchanged(name) is { CreatedBy: { } earlier } key
                && !creators.Names.Except([name, key.Owner, .. earlier]).Any())
            {
                return SourceNames.FindKey(name);
            }
        }

        return null;
    }

    /// <remarks>
    /// The list of a key's child consists of the key's list, its owner and its name. If that is short, nothing of it is
    /// ever dropped. If it is long, every descendant keeps most of it.
    /// </remarks>
    private bool MayBeInGap(CreatorList creators) => FindUnchanged(source) is not { } key
        || (key.CreatedBy?.Count >= CreatorList.TruncatedLength - 2
            && new CreatorList(key.CreatedBy).Names.Count(creators.MayContain) >= CreatorList.TruncatedLength / 2);

    /// <summary>Returns a key only if it still has the list with which it created other keys.</summary>
    /// <remarks>A new secret replaces the list. A revocation without a generation reveals a removed namesake.</remarks>
    private AccessKeyRecord? FindUnchanged(string name) =>
        state.AccessKeys.GetValueOrDefault(SourceNames.FindKey(name) ?? "") is { Generation: 0 } key
        && !state.Revocations.ContainsKey(name)
            ? key
            : null;
}
