namespace Cairn.Migration.Settings;

/// <summary>What a run reports about one setting of a bucket.</summary>
internal enum SettingOutcome
{
    Copied,

    /// <summary>The target already had the source's value.</summary>
    Equal,

    /// <summary>The target has another value, which was kept.</summary>
    Different,

    /// <summary>The setting was refused, or has to wait.</summary>
    NotCopied,

    /// <summary>Only the target has the setting.</summary>
    OnlyInTarget,

    /// <summary>A part of the setting was adapted or dropped.</summary>
    Note,
}
