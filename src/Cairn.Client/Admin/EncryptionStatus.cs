namespace Cairn.Client.Admin;

/// <summary>The master keys of a store, and where they are.</summary>
public sealed record EncryptionStatus
{
    /// <summary>Those that nodes have, and those that objects need.</summary>
    public required IReadOnlyList<MasterKeyStatus> Keys { get; init; }

    public required IReadOnlyList<EncryptionNode> Nodes { get; init; }

    /// <summary>Keys of other sites that are missing, and why Keys may be incomplete; null if there is neither.</summary>
    public IReadOnlyList<string>? Problems { get; init; }

    /// <summary>The rotation that goes on, or the last one; null: there was none.</summary>
    public RotationStatus? Rotation { get; init; }
}
