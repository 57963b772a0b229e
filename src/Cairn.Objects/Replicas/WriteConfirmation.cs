using Cairn.Primitives.Ids;

namespace Cairn.Objects.Replicas;

/// <summary>Hands a write that is durable here to the other sites.</summary>
/// <param name="slot">The version that was written or removed.</param>
/// <returns>False: too few of them are known to have it.</returns>
public delegate ValueTask<bool> WriteConfirmation(VersionId slot);
