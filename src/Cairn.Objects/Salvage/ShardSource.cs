using Cairn.Drives.Mounting;

namespace Cairn.Objects.Salvage;

/// <summary>A drive that may hold one shard of each piece of a version.</summary>
/// <param name="Drive">The drive.</param>
/// <param name="Index">The index of its shards in the erasure code.</param>
/// <param name="IsGuess">Whether the drive has lost its entry, so that the index comes from the layout.</param>
internal sealed record ShardSource(SalvageDrive Drive, int Index, bool IsGuess);
