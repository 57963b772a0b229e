using Cairn.Drives.Format;
using Cairn.Objects.Layout;
using Cairn.TestSupport.Simulation.Drives;

namespace Cairn.TestSupport.Simulation.Stores;

/// <summary>How many drives a store has. First layouts are planned once and shared: they are immutable and cost milliseconds.</summary>
internal sealed class StoreShape
{
    private static readonly Dictionary<(int Drives, int Spares, int? Parity), StoreShape> Known = [];

    private StoreShape(int drives, int spares, int? parity)
    {
        DriveSetPlan plan = SimDriveSet.FirstPlan(drives + spares);
        LayoutDrive[] all = [.. plan.Formats.Select((f, i) => new LayoutDrive(f.Drive, NodeAt(i)))];
        Drives = all.Length;
        FirstLayout = LayoutPlanner.PlanFirst(all[..drives], parity);
        Spares = all[drives..];
    }

    /// <summary>All of them, spares too.</summary>
    public int Drives { get; }

    /// <summary>Drives that the first layout does not have.</summary>
    public IReadOnlyList<LayoutDrive> Spares { get; }

    public StoreLayout FirstLayout { get; }

    /// <summary>The name of the node that has the disk in this place.</summary>
    public static string NodeAt(int place) => "node" + place;

    /// <summary>Returns the drive with which a node starts.</summary>
    public LayoutDrive GetFirst(string node) => FirstLayout.Drives.Concat(Spares).Single(drive => drive.Node == node);

    public static StoreShape Of(int drives, int spares = 0, int? parity = null)
    {
        lock (Known)
        {
            if (!Known.TryGetValue((drives, spares, parity), out StoreShape? shape))
            {
                Known.Add((drives, spares, parity), shape = new StoreShape(drives, spares, parity));
            }

            return shape;
        }
    }
}
