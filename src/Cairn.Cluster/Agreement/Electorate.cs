namespace Cairn.Cluster.Agreement;

/// <summary>The voters of a document: groups of nodes. A majority of each group has to agree.</summary>
/// <remarks>
/// There is normally one group. While the voters change, the former group must agree as well. Groups are compared as
/// sequences, so equal groups must list their nodes in the same order.
/// See: Ongaro, "Consensus: Bridging Theory and Practice", 2014, chapter 4.
/// </remarks>
/// <param name="groups">The groups of node names. No group may be empty.</param>
public sealed class Electorate(params IReadOnlyList<string>[] groups)
{
    private readonly IReadOnlyList<string>[] _groups = groups;

    /// <summary>The nodes of all groups.</summary>
    public IReadOnlyList<string> Voters { get; } =
        [.. groups.SelectMany(group => group).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    /// <summary>Returns whether these nodes include a majority of each group.</summary>
    public bool IsMajority(IReadOnlyCollection<string> names) =>
        _groups.All(group => group.Count(names.Contains) > group.Count / 2);

    /// <summary>Returns whether every majority of each group includes one of these nodes.</summary>
    public bool OverlapsEveryMajority(IReadOnlyCollection<string> names) =>
        _groups.All(group => 2 * group.Count(names.Contains) >= group.Count);

    /// <summary>
    /// Returns whether this electorate contains every group of the other one, so that any majority of this one is also
    /// a majority of the other.
    /// </summary>
    public bool Covers(Electorate other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return other._groups.All(group => _groups.Any(own => own.SequenceEqual(group, StringComparer.Ordinal)));
    }

    /// <summary>Returns an electorate that requires the majorities of both.</summary>
    public Electorate With(Electorate other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return Covers(other) ? this : new Electorate([.. _groups, .. other._groups]);
    }
}
