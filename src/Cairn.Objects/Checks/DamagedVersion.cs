namespace Cairn.Objects.Checks;

/// <summary>A version whose shards have valid checksums but hold wrong bytes.</summary>
/// <param name="Bucket">The name of its bucket.</param>
/// <param name="Key">The key of its object.</param>
/// <param name="Version">The version id as clients know it.</param>
/// <param name="IsContentWrong">False: only the shards are known to contradict each other.</param>
public sealed record DamagedVersion(string Bucket, string Key, string Version, bool IsContentWrong);
