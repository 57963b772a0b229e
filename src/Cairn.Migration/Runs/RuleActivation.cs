namespace Cairn.Migration.Runs;

/// <summary>When a bucket gets its lifecycle rules, default retention, quota and event rules.</summary>
public enum RuleActivation
{
    /// <summary>After the comparison, if it found the bucket's objects equal.</summary>
    Auto,

    /// <summary>After the comparison, even if some objects could not be copied.</summary>
    Always,

    /// <summary>Not in this run.</summary>
    Never,
}
