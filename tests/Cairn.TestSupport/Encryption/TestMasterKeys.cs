using System.Security.Cryptography;
using System.Text;
using Cairn.Objects;
using Cairn.Objects.Encryption;

namespace Cairn.TestSupport.Encryption;

/// <summary>Master keys that follow from their names and a word; tests take some away, or exchange them.</summary>
/// <remarks>Not checked: that no key encrypts twice for one place. Equal calls give equal boxes, so that runs repeat.</remarks>
public sealed class TestMasterKeys(string word, params string[] names) : IMasterKeys
{
    private const int TagSize = 16;

    private readonly HashSet<string> _prepared = [];

    public HashSet<string> Names { get; } = [.. names];

    public string? Current => Names.Order(StringComparer.Ordinal).FirstOrDefault();

    public ValueTask<ObjectError> PrepareAsync(string name, CancellationToken cancellationToken)
    {
        _prepared.Add(name);
        return new ValueTask<ObjectError>(ObjectError.None);
    }

    public WrappedKey? Wrap(string name, string place, ReadOnlySpan<byte> dataKey)
    {
        if (!Names.Contains(name) || !_prepared.Contains(name))
        {
            return null;
        }

        byte[] box = new byte[dataKey.Length + TagSize];
        using AesGcm cipher = CipherOf(name, place);
        cipher.Encrypt(new byte[12], dataKey, box.AsSpan(0, dataKey.Length), box.AsSpan(dataKey.Length));
        return new WrappedKey(name, box);
    }

    public byte[]? Unwrap(WrappedKey key, string place)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (!Names.Contains(key.MasterKey))
        {
            return null;
        }

        ReadOnlySpan<byte> box = key.Box.Span;
        byte[] dataKey = new byte[box.Length - TagSize];
        using AesGcm cipher = CipherOf(key.MasterKey, place);
        try
        {
            cipher.Decrypt(new byte[12], box[..^TagSize], box[^TagSize..], dataKey);
            return dataKey;
        }
        catch (AuthenticationTagMismatchException)
        {
            // Another place, or another word.
            return null;
        }
    }

    public bool MatchesName(WrappedKey key, string place) => Unwrap(key, place) is not null;

    public ValueTask<ObjectError> KeepAsync(WrappedKey key, string place, CancellationToken cancellationToken) =>
        new(Unwrap(key, place) is null ? ObjectError.MasterKeyMissing : ObjectError.None);

    public ValueTask<ObjectError> NoteMissingAsync(WrappedKey key, string place, CancellationToken cancellationToken) =>
        new(ObjectError.None);

    public bool Knows(string name) => Names.Contains(name);

    public MasterKeyCoverage GetCoverage() => MasterKeyCoverage.Complete;

    public MasterKeyReport GetReport() => new([.. Names.Select(name => new MasterKeyDescription(name, word))], "memory", null);

    private AesGcm CipherOf(string name, string place) =>
        new(SHA256.HashData(Encoding.UTF8.GetBytes($"{word}\n{name}\n{place}")), TagSize);
}
