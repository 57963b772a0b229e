using Cairn.Primitives.Ids;

namespace Cairn.Drives.Registers;

/// <summary>One page of registers in key order.</summary>
/// <param name="IsVoting">False on a recovering drive, where the absence of a register proves nothing.</param>
/// <param name="Rows">The registers. Only the last row can be truncated by the limit.</param>
/// <param name="IsEnd">True if no more registers follow.</param>
public sealed record ListReply(bool IsVoting, IReadOnlyList<ListRow> Rows, bool IsEnd)
{
    /// <summary>The RegisterView.Floor that applies to registers that are not among the rows.</summary>
    public Ballot Floor { get; init; }
}
