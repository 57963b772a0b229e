using Cairn.Primitives.Ids;

namespace Cairn.Drives.Registers;

/// <summary>
/// A drive's response to an accept. If IsAccepted is true, the entry and its data are durable on the drive.
/// </summary>
/// <param name="IsAccepted">True if the drive holds the value. False if it has seen a newer ballot or the bucket is
/// closed.</param>
/// <param name="IsVoting">False on a recovering drive: it stores the copy, but does not count toward the
/// quorum.</param>
/// <param name="Highest">The highest ballot this drive promised or accepted for the register.</param>
/// <param name="IsBucketClosed">True if the drive refused because the bucket is being deleted.</param>
public readonly record struct AcceptReply(bool IsAccepted, bool IsVoting, Ballot Highest, bool IsBucketClosed = false);
