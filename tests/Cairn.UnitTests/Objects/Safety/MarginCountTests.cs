using System.Numerics;
using Cairn.Objects.Layout;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.UnitTests.Objects.Safety;

public sealed class MarginCountTests
{
    [Fact]
    public void Margins_of_random_layouts_equal_those_found_by_trying_every_failure()
    {
        SimRandom random = new(1);
        for (int run = 0; run < 100; run++)
        {
            int width = random.Between(1, 6);
            string[] drives = [.. Enumerable.Range(0, random.Between(width, 8)).Select(_ => random.Next(5)).Select(n => $"n{n}/z{n % 3}")];
            StoreLayout layout = SafetyLayouts.Create(width, parity: 0, drives);
            bool[] isCounted = [.. drives.Select(_ => random.Chance(0.9))];
            int needed = random.Between(1, width);

            int ofDrives = Search(layout, isCounted, needed, drive => drive.Id.ToString());
            int ofNodes = Search(layout, isCounted, needed, drive => drive.Node);
            int ofZones = Search(layout, isCounted, needed, drive => drive.Zone);
            Margin? expected = ofDrives < 0 ? null : new(ofDrives, ofNodes, ofZones);
            Assert.Equal(expected, MarginCount.OfPresent(layout).Compute(isCounted, [new MarginNeed(needed, width)]));
        }
    }

    // Returns one less than the size of the smallest set of units whose failure leaves a partition with too few drives.
    private static int Search(StoreLayout layout, bool[] isCounted, int needed, Func<LayoutDrive, string> unitOf)
    {
        List<string> units = [.. layout.Drives.Select(unitOf).Distinct()];
        int[] bits = [.. layout.Drives.Select(drive => 1 << units.IndexOf(unitOf(drive)))];

        // The later partitions repeat the first ones.
        ushort[][] partitions = [.. Enumerable.Range(0, layout.Drives.Count).Select(partition => layout.DrivesOf(partition).ToArray())];
        return Enumerable.Range(0, 1 << units.Count)
            .Where(failed => partitions.Any(drives => drives.Count(drive => isCounted[drive] && (bits[drive] & failed) == 0) < needed))
            .Min(failed => BitOperations.PopCount((uint)failed)) - 1;
    }
}
