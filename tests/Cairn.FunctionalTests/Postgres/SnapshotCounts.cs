using System.Text.Json.Nodes;

namespace Cairn.FunctionalTests.Postgres;

internal static class SnapshotCounts
{
    public static async Task<int> CountSnapshotsAsync(this PostgresNode node, string table) =>
        (await DescribeAsync(node, table))["snapshots"]!.AsArray().Count;

    public static async Task<long> CountFilesAsync(this PostgresNode node, string table) =>
        (long)(await DescribeAsync(node, table))["stats"]!["file_count"]!;

    private static async Task<JsonNode> DescribeAsync(PostgresNode node, string table) =>
        (await node.Tables.CallAsync($"GET /api/v1/tables/{table}"))["table_info"]!;
}
