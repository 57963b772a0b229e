namespace Cairn.Objects.Engine;

/// <summary>The share of background work that the operator has chosen, which can change while the node runs.</summary>
/// <remarks>Concurrency: any caller.</remarks>
/// <param name="atStart">The percentage with which the node was started.</param>
public sealed class ShareSetting(int atStart)
{
    /// <summary>With more, the clients of four hard disks keep less than 70 % of their rate in a rebuild.</summary>
    public const int Default = 25;

    private volatile int _changed;

    /// <summary>The percentages that an operator can choose. There is no zero, because repairs must end.</summary>
    public static IReadOnlyList<string> Choices { get; } =
        ["5", "10", "20", "25", "30", "40", "50", "60", "70", "80", "90"];

    public int Percent => Changed ?? atStart;

    /// <summary>The percentage that was set since the start, or null.</summary>
    public int? Changed
    {
        get => _changed is > 0 and var changed ? changed : null;
        set => _changed = value ?? 0;
    }
}
