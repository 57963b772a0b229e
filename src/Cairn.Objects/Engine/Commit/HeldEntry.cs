using Cairn.Drives.Registers;

namespace Cairn.Objects.Engine.Commit;

/// <summary>An entry that one position of the partition reported.</summary>
/// <param name="Position">The position that holds the entry.</param>
/// <param name="IsVoting">The position votes: if it does not report a value, it does not hold that value.</param>
/// <param name="IsHalf">
/// The position is joint, and only one of its two drives is known to hold the entry. The entry may have been chosen
/// while that drive had the position alone, but the position does not vote for it now.
/// </param>
/// <param name="Entry">The entry.</param>
internal readonly record struct HeldEntry(int Position, bool IsVoting, bool IsHalf, RegisterEntry Entry);
