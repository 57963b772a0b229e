namespace Cairn.Objects.Encryption;

/// <summary>How a new version is to be encrypted.</summary>
/// <param name="Kind">Whose key encrypts its data key.</param>
public sealed record EncryptionRequest(EncryptionKind Kind)
{
    /// <summary>SSE-KMS: the name of a master key; null: the current one.</summary>
    public string? MasterKey { get; init; }

    /// <summary>
    /// SSE-KMS: the ID of an AWS key, which is stored and shown instead of the master key's name. With a label, the
    /// current master key is used if the store knows no key by the requested name.
    /// </summary>
    public string? Label { get; init; }

    /// <summary>SSE-KMS: what the data key is bound to beside its place; empty: nothing.</summary>
    public string Context { get; init; } = "";

    /// <summary>SSE-C: the client's key.</summary>
    public CustomerKey? CustomerKey { get; init; }
}
