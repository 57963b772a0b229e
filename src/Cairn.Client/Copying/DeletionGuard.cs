namespace Cairn.Client.Copying;

/// <summary>The rule of every command that deletes from a target what a source lacks.</summary>
/// <remarks>
/// A source that has nothing is far more often mistyped, unmounted or already retired than meant to empty its target, which may
/// hold the only copy. Commands ask the guard before their first deletion, and a dry run asks at the same point.
/// </remarks>
/// <param name="AllowsEmptySource">Whether the user has passed <see cref="EmptySourceOption"/>.</param>
public readonly record struct DeletionGuard(bool AllowsEmptySource)
{
    public const string EmptySourceOption = "--allow-empty-source";

    /// <summary>The help text of <see cref="EmptySourceOption"/>.</summary>
    public const string EmptySourceHelp = "Delete from the target even if the source is empty.";

    /// <summary>Returns why nothing may be deleted, as a clause without a period, or null if deleting is allowed.</summary>
    /// <param name="sourceCount">The number of files or objects that were selected in the source.</param>
    /// <param name="deletionCount">The number of deletions that the command is about to make.</param>
    public string? FindRefusal(long sourceCount, long deletionCount)
    {
        if (sourceCount > 0 || deletionCount == 0 || AllowsEmptySource)
        {
            return null;
        }

        return $"the source is empty, so nothing was deleted; check its name, or add {EmptySourceOption} to empty the target too";
    }
}
