namespace Cairn.Migration.Runs;

public enum FindingKind
{
    /// <summary>An object or a bucket is missing from the target, or differs there.</summary>
    ObjectProblem,

    /// <summary>A bucket setting or an identity is missing from the target, or differs there.</summary>
    SettingProblem,

    /// <summary>A version has another ID in the target.</summary>
    ReplacedId,

    /// <summary>Something was adapted or kept, and nothing was lost.</summary>
    Note,

    /// <summary>The run deletes a copy or changes an identity. After the switch, every change is reported.</summary>
    Change,
}
