using Cairn.Objects.Safety;

namespace Cairn.Admin.Status;

/// <summary>The present state of a store, with which a planned layout is compared.</summary>
/// <param name="Safety">What the drives allow.</param>
/// <param name="Paths">The paths that the nodes report, by the ID of the drive. They include failed drives.</param>
internal sealed record PlanFacts(StoreSafety Safety, ILookup<string, string> Paths);
