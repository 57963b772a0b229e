using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.TestSupport.Simulation;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Safety;

public sealed class SmallPiecesTests
{
    [Theory]
    [InlineData(4, 4, 4, SmallPieces.MaxBytes, "5+11")]
    [InlineData(4, 4, 4, SmallPieces.MaxBytes + 1, "12+4")]
    [InlineData(4, 4, 4, 4_096, "4+12")]
    [InlineData(4, 4, 4, 4_095, "5+11")]
    [InlineData(8, 2, 2, 1, "4+12")]
    [InlineData(4, 4, 8, 1, "8+8")]
    [InlineData(4, 2, 2, 1, "6+2")]
    [InlineData(16, 1, 4, 1, "12+4")]
    [InlineData(1, 16, 4, 1, "12+4")]
    public void Only_small_pieces_of_wide_codes_on_shared_nodes_get_fewer_data_shards(
        int nodes, int drives, int parity, int size, string expected)
    {
        StoreLayout layout = SafetyLayouts.Create(
            nodes * drives, parity, [.. Enumerable.Range(0, nodes * drives).Select(drive => $"n{drive % nodes}")]);
        Assert.Equal(expected, SmallPieces.GetCode(layout, layout.Standard, size).ToString());
    }

    [Fact]
    public void Read_asks_five_drives_for_a_small_object_and_twelve_for_a_larger_one() => Run(async fixture =>
    {
        (int Size, int Reads)[] cases = [(1, 5), (4_096, 5), (SmallPieces.MaxBytes, 5), (SmallPieces.MaxBytes + 1, 12)];
        foreach ((int size, int expected) in cases)
        {
            byte[] bytes = await PutAsync(fixture, size);
            await fixture.ReadAsync($"{size}");
            Array.ForEach(fixture.Drives, drive => drive.Log.Clear());
            Assert.Equal(bytes, await fixture.ReadAsync($"{size}"));
            Assert.Equal(Enumerable.Repeat("Read", expected), fixture.Drives.SelectMany(drive => drive.Log));
        }
    });

    [Fact]
    public void Objects_of_all_sizes_are_read_without_any_four_drives() => Run(async fixture =>
    {
        SimRandom random = new(1);
        foreach (int size in new[] { 0, 4_096, SmallPieces.MaxBytes + 1, 200_000 })
        {
            byte[] bytes = await PutAsync(fixture, size);
            for (int run = 0; run < 5; run++)
            {
                var lost = fixture.Drives.OrderBy(_ => random.Next(1_000)).Take(4).ToList();
                lost.ForEach(drive => drive.IsOffline = true);
                Assert.Equal(bytes, await fixture.ReadAsync($"{size}"));
                lost.ForEach(drive => drive.IsOffline = false);
            }
        }
    });

    // The fixture has one node, so its drives are dealt out to four before any object is written.
    private static void Run(Func<StoreFixture, Task> scenario) => StoreFixture.Run(
        async fixture =>
        {
            await fixture.SettleAsync();
            StoreLayout first =
                LayoutPlanner.PlanFirst([.. fixture.Drives.Select(drive => new LayoutDrive(drive.Id, "node"))]);
            LayoutDrive[] drives = [.. first.Drives.Select((drive, number) => drive with { Node = $"n{number % 4}" })];
            await fixture.Store.Layouts.TakeLayoutAsync(
                first.WithCode(drives, new CodeChoice(16, 4, 2), first.Table.ToArray(), first.Progress, 0), []);
            await scenario(fixture);
        },
        drives: 16,
        seeds: 1);

    private static async Task<byte[]> PutAsync(StoreFixture fixture, int size)
    {
        byte[] bytes = StoreFixture.Bytes(size);
        Assert.True((await fixture.Store.PutAsync(StoreFixture.Request($"{size}"), new TestBody(bytes), default)).IsOk);
        await fixture.SettleAsync();
        return bytes;
    }
}
