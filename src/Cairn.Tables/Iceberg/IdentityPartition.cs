namespace Cairn.Tables.Iceberg;

/// <summary>A field of a partition spec whose value is that of a column.</summary>
internal sealed record IdentityPartition(int FieldId, int ColumnId);
