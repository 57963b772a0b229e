namespace Cairn.Tables.Iceberg;

internal sealed record PartitionField(int Id, int SourceId, string Name, string Transform);
