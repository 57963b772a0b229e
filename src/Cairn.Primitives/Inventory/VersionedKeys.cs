namespace Cairn.Primitives.Inventory;

/// <summary>The keys for an S3 action and for its counterpart on versions. A set is null if prefixes cannot describe it.</summary>
public sealed record VersionedKeys(KeySet? Current, KeySet? Versions);
