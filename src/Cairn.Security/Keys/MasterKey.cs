using Cairn.Objects.Encryption;
using Cairn.Primitives;

namespace Cairn.Security.Keys;

/// <summary>Encrypts the data keys of objects.</summary>
/// <remarks>
/// Each place has a key of its own, derived from this one. A single key could take some 2^32 data keys before random nonces are likely
/// to meet, and a store can have more objects.
/// Concurrency: any thread.
/// </remarks>
/// <param name="name">As objects name it.</param>
/// <param name="key">32 bytes; owned by this object.</param>
public sealed class MasterKey(string name, byte[] key)
{
    private const string Kind = "data-key";
    private const int FingerprintBytes = 8;

    private readonly SecretKey _key = new(key);
    private readonly byte[] _secret = key;
    private volatile bool _isPrepared;

    public MasterKeyDescription Description { get; } =
        new(name, Convert.ToHexStringLower(new SecretKey(key).Derive("master-key", "fingerprint").AsSpan(0, FingerprintBytes)));

    /// <summary>The store remembers that data keys are encrypted with it.</summary>
    internal bool IsPrepared
    {
        get => _isPrepared;
        set => _isPrepared = value;
    }

    /// <summary>Formats the key, with its secret, as a line of a key file.</summary>
    internal string Export() => $"{name}:{Convert.ToBase64String(_secret)}";

    internal WrappedKey Wrap(string place, ReadOnlySpan<byte> dataKey, IEntropy entropy) =>
        new(name, KeyOf(place).Seal(Kind, place, dataKey, entropy));

    /// <summary>Decrypts a data key. Returns null if it belongs to another master key or place.</summary>
    public byte[]? Unwrap(ReadOnlySpan<byte> box, string place) => KeyOf(place).TryOpen(Kind, place, box);

    /// <summary>Without the key.</summary>
    public override string ToString() => $"master key {Description.Name} ({Description.Fingerprint})";

    private SecretKey KeyOf(string place) => new(_key.Derive(Kind, place));
}
