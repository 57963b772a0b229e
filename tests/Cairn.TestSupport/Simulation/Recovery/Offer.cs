using Cairn.Primitives.Remedies;
using Cairn.TestSupport.Simulation.Clusters;

namespace Cairn.TestSupport.Simulation.Recovery;

/// <summary>A remedy that the operator has read.</summary>
/// <param name="Remedy">The command.</param>
/// <param name="Node">The node that offered it.</param>
/// <param name="Slots">The versions to which its warning applies.</param>
internal sealed record Offer(Remedy Remedy, SimNode Node, List<LedgerSlot> Slots);
