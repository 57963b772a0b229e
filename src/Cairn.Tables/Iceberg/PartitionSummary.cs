namespace Cairn.Tables.Iceberg;

/// <summary>The range of one partition field in a manifest. Other engines use it to skip the manifest.</summary>
internal sealed record PartitionSummary(bool HasNull, bool? HasNaN, byte[]? Lower, byte[]? Upper);
