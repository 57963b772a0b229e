using Cairn.Objects.Layout;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>Decides which sets of positions are quorums under one layout.</summary>
/// <remarks>
/// Purpose: while the erasure code changes, some positions do not count yet, and for a time two rules apply at once. The
/// commit protocol therefore tests sets of positions here instead of counting them.
/// Invariants: a quorum satisfies both rules. Outside the joint stage, the two rules are the same.
/// See: docs/design/code-change.md.
/// </remarks>
internal sealed class Quorums(IReadOnlyList<QuorumRule> rules)
{
    private readonly QuorumRule _older = rules[0];
    private readonly QuorumRule _newer = rules[^1];

    /// <summary>The rules, the older one first.</summary>
    public IReadOnlyList<QuorumRule> Rules => rules;

    /// <summary>The positions of the older rule. The others were added by a change that is not complete.</summary>
    public PositionSet Established { get; } = PositionSet.First(rules[0].Width);

    /// <summary>The positions that any rule counts.</summary>
    public PositionSet Counted { get; } = PositionSet.First(rules[^1].Width);

    /// <summary>The number of positions whose loss writes survive (F).</summary>
    public int Tolerance { get; } = rules.Min(rule => rule.Width - rule.Write);

    /// <summary>Whether k shards of a value might not survive the loss of F drives of its write quorum.</summary>
    public bool NeedsSpareShards(int dataShards) => dataShards + Tolerance > Math.Max(_older.Write, _newer.Write);

    /// <summary>Whether the positions overlap every set that can choose a value.</summary>
    public bool CanRead(PositionSet votes) => CountMissingToRead(votes) <= 0;

    /// <summary>Whether the accepts of these positions choose a value.</summary>
    /// <param name="votes">The positions.</param>
    /// <param name="leastHolders">The number of positions that the value's data needs, such as its data shards.</param>
    public bool CanWrite(PositionSet votes, int leastHolders = 0) =>
        CountMissingToWrite(votes) <= 0 && votes.Count >= leastHolders;

    /// <summary>Whether these positions may have chosen a value, under this layout or that of a neighboring stage.</summary>
    public bool MayHaveChosen(PositionSet votes, int leastHolders) =>
        votes.Count >= leastHolders
        && ((votes & Established).Count >= _older.Write || (votes & Counted).Count >= _newer.Write);

    /// <summary>The least number of further positions that a read quorum needs. It is 0 or less if none is needed.</summary>
    public int CountMissingToRead(PositionSet votes) =>
        Math.Max(_older.Read - (votes & Established).Count, _newer.Read - (votes & Counted).Count);

    /// <summary>The least number of further positions that a write quorum needs. It is 0 or less if none is needed.</summary>
    public int CountMissingToWrite(PositionSet votes) =>
        Math.Max(_older.Write - (votes & Established).Count, _newer.Write - (votes & Counted).Count);
}
