namespace Cairn.Objects.Layout;

/// <summary>The erasure codes of a store.</summary>
/// <param name="Width">The number of drives in a partition.</param>
/// <param name="StandardParity">The parity shards of the class STANDARD.</param>
/// <param name="ReducedParity">The parity shards of the class REDUCED_REDUNDANCY.</param>
public readonly record struct CodeChoice(int Width, int StandardParity, int ReducedParity)
{
    /// <summary>Returns the codes of a layout. While the code is changing, these are the new ones.</summary>
    public static CodeChoice Of(StoreLayout layout)
    {
        ArgumentNullException.ThrowIfNull(layout);
        return new CodeChoice(layout.Width, layout.StandardParity, layout.ReducedParity);
    }

    /// <summary>
    /// Returns other codes. The reduced parity follows the standard one, unless a person has lowered it. If it was
    /// raised, it stays as high as the standard parity allows.
    /// </summary>
    internal CodeChoice ChangeTo(int width, int standardParity)
    {
        int kept = Math.Min(ReducedParity, standardParity);
        int usual = WidthTable.ReducedParityFor(standardParity);
        int reduced = (ReducedParity - WidthTable.ReducedParityFor(StandardParity)) switch
        {
            < 0 => kept,
            0 => usual,
            > 0 => Math.Max(kept, usual),
        };
        bool isSame = width == Width && standardParity == StandardParity;
        return isSame ? this : new CodeChoice(width, standardParity, reduced);
    }

    public override string ToString() => $"{Width - StandardParity}+{StandardParity}";
}
