namespace Cairn.Primitives.Inventory;

/// <summary>The keys of a bucket on which a caller may perform an action.</summary>
/// <param name="Rules">The first rule that matches a key decides.</param>
/// <param name="HasOthers">The decision for a key that no rule matches.</param>
public sealed record KeySet(IReadOnlyList<KeyRule> Rules, bool HasOthers)
{
    public bool IsAll => HasOthers && Rules.All(rule => rule.IsAllowed);

    public bool IsEmpty => !HasOthers && !Rules.Any(rule => rule.IsAllowed);
}
