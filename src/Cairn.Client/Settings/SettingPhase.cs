namespace Cairn.Client.Settings;

/// <summary>When a bucket that is filled with copied objects gets a setting.</summary>
public enum SettingPhase
{
    /// <summary>Before the objects, which would be lost or unprotected without it.</summary>
    Storage,

    /// <summary>At any time, because it neither affects the copies nor grants access.</summary>
    Neutral,

    /// <summary>After the objects, because it would reject, expire or announce them while they arrive.</summary>
    Rules,

    /// <summary>Last, because it may publish the objects or deny the other changes.</summary>
    Access,

    /// <summary>Never, because Cairn does not implement the setting. A migration only reports it.</summary>
    Unsupported,
}
