namespace Cairn.Delivery.Replication;

/// <summary>What a sender does with a key. The values are stored and sent, so never renumber them.</summary>
public enum KeyPurpose
{
    /// <summary>Updates the target, unless it has a newer copy.</summary>
    Send = 0,

    /// <summary>Only finds out whether the target has a newer copy.</summary>
    Check = 1,

    /// <summary>Updates the target even if it has a newer copy.</summary>
    Overwrite = 2,
}
