namespace Cairn.Objects.Engine.Commit;

/// <summary>How certain the winning value of a slot is.</summary>
internal enum SlotCertainty
{
    /// <summary>The winner is chosen, or there is no winner and no accepted value can become chosen.</summary>
    Certain,

    /// <summary>The winner may have been chosen. Drives must accept it again before a caller relies on it.</summary>
    MaybeChosen,

    /// <summary>The winner may have been chosen, but the responding drives hold too few shards to restore it.</summary>
    TooThin,
}
