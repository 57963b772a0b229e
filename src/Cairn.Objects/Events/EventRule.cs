namespace Cairn.Objects.Events;

/// <summary>Which events of a bucket somebody wants.</summary>
/// <param name="Id">Chosen by its author, and named in each event.</param>
/// <param name="Target">As <see cref="IEventTarget.Name"/>; empty for a listener.</param>
/// <param name="Kinds">At least one.</param>
/// <param name="Prefix">Of the keys; may be empty.</param>
/// <param name="Suffix">Of the keys; may be empty.</param>
public sealed record EventRule(string Id, string Target, EventKinds Kinds, string Prefix, string Suffix)
{
    internal bool Wants(string key, EventKinds kinds) =>
        (Kinds & kinds) != 0 && key.StartsWith(Prefix, StringComparison.Ordinal) && key.EndsWith(Suffix, StringComparison.Ordinal);
}
