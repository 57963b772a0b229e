namespace Cairn.Objects.Layout;

/// <summary>How many drives, or nodes, or zones can fail at once, whichever they are, before an operation fails.</summary>
/// <remarks>Drives that share a disk count as one drive. A failed node leaves the disks of others intact.</remarks>
public readonly record struct Margin(int Drives, int Nodes, int Zones)
{
    /// <summary>Combines two conditions that must both hold. Null stands for a condition that does not hold even now.</summary>
    public static Margin? Min(Margin? left, Margin? right)
    {
        if (left is not { } a || right is not { } b)
        {
            return null;
        }

        return new Margin(Math.Min(a.Drives, b.Drives), Math.Min(a.Nodes, b.Nodes), Math.Min(a.Zones, b.Zones));
    }

    /// <summary>Combines two conditions of which either is sufficient.</summary>
    public static Margin? Max(Margin? left, Margin? right)
    {
        if (left is not { } a || right is not { } b)
        {
            return left ?? right;
        }

        return new Margin(Math.Max(a.Drives, b.Drives), Math.Max(a.Nodes, b.Nodes), Math.Max(a.Zones, b.Zones));
    }
}
