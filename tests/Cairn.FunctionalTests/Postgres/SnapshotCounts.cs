namespace Cairn.FunctionalTests.Postgres;

internal static class SnapshotCounts
{
    public static async Task<int> CountSnapshotsAsync(this PostgresNode node, string table) =>
        (await node.Tables.Host.Service.Definitions.DescribeAsync(table, default)).Snapshots.Count;

    public static async Task<long> CountFilesAsync(this PostgresNode node, string table) =>
        (await node.Tables.Host.Service.Definitions.DescribeAsync(table, default)).Statistics.Files;
}
