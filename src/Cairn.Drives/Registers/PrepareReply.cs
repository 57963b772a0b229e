using Cairn.Primitives.Ids;

namespace Cairn.Drives.Registers;

/// <summary>
/// A drive's response to a prepare. If IsPromised is true, the promise is durable and View is what the drive holds.
/// </summary>
/// <param name="IsPromised">True if the drive will refuse every accept below the ballot.</param>
/// <param name="Highest">The highest ballot this drive promised or accepted.</param>
/// <param name="View">What the drive holds; null when refused.</param>
public sealed record PrepareReply(bool IsPromised, Ballot Highest, RegisterView? View);
