namespace Cairn.Client.Admin;

/// <summary>The kinds of writes that every responding node accepts for every key.</summary>
/// <param name="Standard">Objects of the class STANDARD.</param>
/// <param name="ReducedRedundancy">Objects of the class REDUCED_REDUNDANCY, which need more drives.</param>
/// <param name="Encrypted">Objects that the server encrypts, which also need a master key.</param>
/// <param name="Deletes">Deletes, which full drives accept too.</param>
public sealed record AcceptedWrites(bool Standard, bool ReducedRedundancy, bool Encrypted, bool Deletes);
