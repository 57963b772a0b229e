using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Inventory;

/// <summary>A version as it was stored when the feed read it.</summary>
/// <param name="Description">Its properties.</param>
/// <param name="Ballot">The write that gave it these properties.</param>
/// <param name="Birth">The write that created it. The version with the highest birth is the current one.</param>
/// <param name="Digest">A hash of its record, which stays the same if another node repeats the write under a new ballot.</param>
public sealed record ObservedVersion(ObjectDescription Description, Ballot Ballot, Ballot Birth, long Digest);
