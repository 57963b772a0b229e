using Cairn.Objects.Layout;

namespace Cairn.UnitTests.Objects.Safety;

/// <summary>Creates layouts in the middle of a change of the erasure code.</summary>
internal static class ChangingLayouts
{
    /// <summary>Returns the layout as if its first positions had had the old code, for both storage classes.</summary>
    public static StoreLayout From(this StoreLayout layout, ErasureCode old, CodeChangeStage stage) =>
        layout.With(layout.Progress with { CodeChange = new CodeChange(old, old, stage, Since: 1), CodeEpoch = 1 });

    public static StoreLayout With(this StoreLayout layout, LayoutProgress progress) =>
        layout.Next(layout.Drives, layout.Table.ToArray(), progress);
}
