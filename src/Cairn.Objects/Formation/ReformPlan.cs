namespace Cairn.Objects.Formation;

/// <summary>What a re-formation would do, or has done. The JSON names are a contract with nodes and scripts.</summary>
/// <param name="Outcome">Whether it is possible, or done.</param>
/// <param name="Message">The outcome and the next step, in complete sentences.</param>
public sealed record ReformPlan(ReformOutcome Outcome, string Message)
{
    /// <summary>The nodes that respond and still have their vote.</summary>
    public IReadOnlyList<string> Survivors { get; init; } = [];

    /// <summary>The nodes that respond, but have lost their vote with their drives.</summary>
    public IReadOnlyList<string> Replacements { get; init; } = [];

    /// <summary>The nodes that do not respond. They keep their votes and their drives.</summary>
    public IReadOnlyList<string> Silent { get; init; } = [];

    /// <summary>The drives that can never rejoin afterward, by ID, each with the name of its node.</summary>
    public IReadOnlyDictionary<string, string> Retired { get; init; } = new Dictionary<string, string>();

    /// <summary>Whether deleted objects may reappear, because nothing proves that the survivors are current.</summary>
    public bool MayReviveData { get; init; }

    /// <summary>Sentences about what is known to survive.</summary>
    public IReadOnlyList<string> Certain { get; init; } = [];

    /// <summary>Sentences about what may be lost.</summary>
    public IReadOnlyList<string> AtRisk { get; init; } = [];
}
