namespace Cairn.Drives.Scrub;

/// <summary>The result of one step of a scrub.</summary>
/// <param name="Next">The checkpoint to resume from.</param>
/// <param name="IsEnd">Everything has been read once.</param>
/// <param name="RowCount">Rows checked in this step.</param>
/// <param name="ByteCount">Bytes read and checked in this step.</param>
/// <param name="Findings">The damage that this step found.</param>
/// <param name="Weight">The work of this step, in the unit of <see cref="ScrubWeight"/>.</param>
public sealed record ScrubStep(
    ScrubCheckpoint Next, bool IsEnd, long RowCount, long ByteCount, IReadOnlyList<ScrubFinding> Findings, long Weight)
{
    /// <summary>The shards that an older release wrote, or whose proofs it has dropped.</summary>
    public IReadOnlyList<UnprovenShard> Unproven { get; init; } = [];
}
