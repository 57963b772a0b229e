namespace Cairn.Objects.Layout;

/// <summary>What a change would move where. Nothing has been done yet.</summary>
/// <param name="Base">The epoch that it was planned on: the plan is void as soon as there is another one.</param>
/// <param name="Layout">With the changed drives and the target; not agreed.</param>
/// <param name="Moves">Every position that changes its drive, by partition.</param>
/// <param name="Shares">
/// By number of the drive: how many positions it holds, is to hold, and what is its fair share.
/// </param>
public sealed record LayoutPlan(
    long Base, StoreLayout Layout, IReadOnlyList<PartitionMove> Moves, IReadOnlyList<DriveShare> Shares)
{
    /// <summary>The layout that the plan starts from.</summary>
    public required StoreLayout Present { get; init; }

    /// <summary>True if this plan begins a change of the erasure code.</summary>
    public bool ChangesCode => CodeChoice.Of(Layout) != CodeChoice.Of(Present);

    /// <summary>Sentences for the administrator, such as the reason why the code stays.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Advice to add the waiting drives that a drain leaves out, or null.</summary>
    public string? UnusedReplacement { get; init; }

    /// <summary>The sizes that the plan was checked against, or null.</summary>
    public StoreSpace? Space { get; init; }

    /// <summary>The space that the change needs, or null if that is unknown.</summary>
    public SpaceForecast? Forecast { get; init; }
}
