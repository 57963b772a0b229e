using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;

namespace Cairn.UnitTests.Objects.Safety;

/// <summary>Creates layouts whose partitions take consecutive drives, starting at each drive in turn.</summary>
internal static class SafetyLayouts
{
    /// <param name="width">The drives of each partition.</param>
    /// <param name="parity">The parity of both storage classes.</param>
    /// <param name="drives">For each drive, "node" or "node/zone".</param>
    public static StoreLayout Create(int width, int parity, params string[] drives)
    {
        SimEntropy entropy = new(new SimRandom(1));
        LayoutDrive[] all =
        [
            .. drives.Select(drive => drive.Split('/'))
                .Select(names => new LayoutDrive(DriveId.New(entropy), names[0], names.ElementAtOrDefault(1) ?? "")),
        ];
        ushort[] table =
        [
            .. Enumerable.Range(0, StoreLayout.PartitionCount * width)
                .Select(index => (ushort)(((index / width) + (index % width)) % all.Length)),
        ];
        return new StoreLayout(1, all, width, parity, parity, table);
    }
}
