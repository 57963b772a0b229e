using System.Text;
using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Os;
using Cairn.Drives.Salvage;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class RecentKeyTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task One_zeroed_block_names_exactly_the_rows_that_are_not_current(int seed)
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        Dictionary<string, byte[]> expected = await WriteAsync(fixture, new Random(seed), isOfOnlyDrive: true);
        using ScratchDrives scratch = new(1);
        int usedBytes = (await ReadLogAsync(fixture)).AsSpan().TrimEnd((byte)0).Length;
        for (int start = 0; start < usedBytes; start += 512)
        {
            LoggedRows rows = await ReadDamagedAsync(fixture, scratch.Root, start, LogSectors.BlockBytes);

            var found = rows.List(IndexFamily.Heads, [], KeyOrder.End).ToDictionary(row => Name(row.Key), row => row.Value);
            IEnumerable<string> lost = expected.Keys.Where(key => !expected[key].AsSpan().SequenceEqual(found.GetValueOrDefault(key)));
            Assert.NotNull(rows.GapKeys);
            Assert.Equal(lost.Order(StringComparer.Ordinal), rows.GapKeys.Select(key => Name(key.Bytes)).Order(StringComparer.Ordinal));
        }
    }

    [Theory]
    [InlineData(true, 5)]
    [InlineData(false, 1)]
    public async Task The_keys_of_a_wide_gap_or_of_a_drive_with_peers_are_unknown(bool isOfOnlyDrive, int blocks)
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await WriteAsync(fixture, new Random(1), isOfOnlyDrive);
        using ScratchDrives scratch = new(1);

        LoggedRows rows = await ReadDamagedAsync(fixture, scratch.Root, LogSectors.BlockBytes, blocks * LogSectors.BlockBytes);

        Assert.NotEmpty(rows.Lost);
        Assert.Null(rows.GapKeys);
    }

    private static string Name(ReadOnlyMemory<byte> key) => Encoding.UTF8.GetString(key.Span);

    private static async Task<Dictionary<string, byte[]>> WriteAsync(RocksDbIndexFixture fixture, Random random, bool isOfOnlyDrive)
    {
        Dictionary<string, byte[]> rows = [];
        for (int step = 0; step < 50; step++)
        {
            IndexBatch batch = new() { IsOfOnlyDrive = isOfOnlyDrive };
            for (int count = random.Next(3); count >= 0; count--)
            {
                string key = $"object {random.Next(40)}";
                rows[key] = new byte[random.Next(20) == 0 ? 5000 : random.Next(20, 200)];
                random.NextBytes(rows[key]);
                batch.Put(IndexFamily.Heads, Encoding.UTF8.GetBytes(key), rows[key]);
            }

            await fixture.Index.WriteAsync(batch);
        }

        return rows;
    }

    private static Task<byte[]> ReadLogAsync(RocksDbIndexFixture fixture) =>
        File.ReadAllBytesAsync(Assert.Single(Directory.GetFiles(fixture.Folder, IndexLog.FilePrefix + "*")), Token);

    private static async Task<LoggedRows> ReadDamagedAsync(RocksDbIndexFixture fixture, string folder, int start, int length)
    {
        NumberedFiles original = new(fixture.Folder, IndexLog.FilePrefix);
        byte[] log = await ReadLogAsync(fixture);
        log.AsSpan(start, Math.Min(length, log.Length - start)).Clear();
        await File.WriteAllBytesAsync(Path.Combine(folder, original.NameOf(original.List()[0])), log, Token);
        byte[]? checkpoint = await fixture.Index.GetAsync(IndexFamily.System, LogCheckpoint.Key);
        LogSelection selection = LogSelection.Read(original, _ => checkpoint, isExternal: false);
        return LoggedRows.Read(new NumberedFiles(folder, IndexLog.FilePrefix), selection);
    }
}
