namespace Cairn.Objects.Layout;

/// <summary>The quorums of one erasure code. They count only the first positions of a partition.</summary>
/// <param name="Width">The number of positions that count (n).</param>
/// <param name="Write">The write quorum (W).</param>
internal readonly record struct QuorumRule(int Width, int Write)
{
    /// <summary>The read quorum (R), which overlaps every write quorum.</summary>
    public int Read => Width - Write + 1;

    public static QuorumRule Of(ErasureCode standard) => new(standard.Total, WidthTable.WriteQuorumFor(standard));
}
