namespace Cairn.Tables.Iceberg;

/// <param name="Fields">Empty for an unpartitioned table.</param>
/// <param name="Json">The list of fields as the table's metadata has it.</param>
internal sealed record PartitionSpec(IReadOnlyList<PartitionField> Fields, string Json);
