using Cairn.Client.Admin;

namespace Cairn.Admin.Status;

/// <summary>Entries of one node's log.</summary>
/// <param name="Lines">The oldest first.</param>
/// <param name="Omitted">Entries that did not fit, or were overwritten before the follower came.</param>
/// <param name="Last">The sequence number of the node's last entry, whether it matches or not.</param>
internal sealed record LogAnswer(IReadOnlyList<LogLine> Lines, long Omitted, long Last);
