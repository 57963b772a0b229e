using System.Text.Json.Nodes;
using Cairn.Hosting;
using Cairn.Tables.Backups;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Queries;
using Cairn.Tables.Rows;
using Cairn.Tables.Service;
using Cairn.Tables.Storage;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.UnitTests.Tables;

/// <summary>A table changes at each possible moment of a copy. The copy must have every earlier row exactly once.</summary>
public sealed class ConsistentCopyTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    // A table keeps 20 earlier metadata files, so 22 flushes delete the one that a copied root names.
    [Theory]
    [InlineData(1)]
    [InlineData(22)]
    public Task Flushes_during_a_copy_lose_and_repeat_no_row(int flushes) => ChangeAtEachMomentAsync(async tables =>
    {
        for (int flush = 0; flush < flushes; flush++)
        {
            await WriteAsync(tables, "later");
            await tables.FlushAsync("t", Token);
        }
    });

    [Fact]
    public Task A_table_that_is_replaced_during_a_copy_is_not_lost() => ChangeAtEachMomentAsync(async tables =>
    {
        await tables.Definitions.DropAsync("t", cascade: true, Token);
        await WriteAsync(tables, "flushed");
        await WriteAsync(tables, "logged");
    });

    private static async Task ChangeAtEachMomentAsync(Func<TableService, Task> change)
    {
        for (int moment = 0, steps = 1; moment < steps; moment++)
        {
            (MemoryBucket source, MemoryBucket copy) = (new(TimeProvider.System), new(TimeProvider.System));
            await using TableService tables = new(PartsOf(source));
            await WriteAsync(tables, "flushed");
            await tables.FlushAsync("t", Token);
            await WriteAsync(tables, "logged");

            steps = 0;
            await new ConsistentCopy(PartsOf(source), CopyAsync).RunAsync((_, problem) => Assert.Fail(problem), Token);

            await using TableService restored = new(PartsOf(copy));
            QueryPage page = await restored.Queries.QueryAsync(new("SELECT * FROM t", TableAccess.Full), Token);
            IEnumerable<string> ids = page.Rows.Select(row => (string)JsonNode.Parse(row.Span)!["id"]!);
            Assert.Equal(["flushed", "logged"], ids.Where(id => id != "later").Order());

            async Task CopyAsync(string first, string? end)
            {
                await copy.DeleteAllAsync(copy.Keys("").Where(IsInRange), Token);
                foreach (string key in source.Keys("").Where(IsInRange))
                {
                    if (steps++ == moment)
                    {
                        await change(tables);
                    }

                    if (await source.ReadAsync(key, Token) is { } stored)
                    {
                        await copy.PutAsync(key, stored.Content, PutCondition.None, Token);
                    }
                }

                bool IsInRange(string key) =>
                    string.CompareOrdinal(key, first) >= 0 && (end is null || string.CompareOrdinal(key, end) < 0);
            }
        }
    }

    private static async Task WriteAsync(TableService tables, string id) =>
        await tables.Writes.WriteAsync("t", [new RowInput(id, null, "{\"n\":1}"u8.ToArray())], null, Token);

    private static TableServiceParts PartsOf(MemoryBucket bucket)
    {
        SystemEntropy entropy = new();
        return new(bucket, new ModelEngine(bucket, entropy), new() { NodeId = "n" }, TimeProvider.System, entropy, new PoolWork());
    }
}
