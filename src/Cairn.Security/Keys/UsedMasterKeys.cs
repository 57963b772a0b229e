using System.Text.Json;

namespace Cairn.Security.Keys;

/// <summary>All master keys that were ever used: the document by which a store notices that one is missing.</summary>
/// <param name="Format">Of the document; a newer one is refused.</param>
/// <param name="Keys">In the order of their first use.</param>
public sealed record UsedMasterKeys(int Format, IReadOnlyList<UsedMasterKey> Keys)
{
    /// <summary>The name of the document.</summary>
    public const string DocumentName = "master-keys";

    private const int CurrentFormat = 1;

    public static UsedMasterKeys None { get; } = new(CurrentFormat, []);

    public UsedMasterKey? Find(string name) => Keys.FirstOrDefault(key => key.Name == name);

    /// <summary>Adds a key, or puts it in the place of what was known under its name.</summary>
    public UsedMasterKeys With(UsedMasterKey key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return Find(key.Name) is null
            ? this with { Keys = [.. Keys, key] }
            : this with { Keys = [.. Keys.Select(known => known.Name == key.Name ? key : known)] };
    }

    /// <exception cref="InvalidDataException">A newer release wrote it, or it is damaged.</exception>
    public static UsedMasterKeys Decode(ReadOnlyMemory<byte> content)
    {
        UsedMasterKeys? keys;
        try
        {
            keys = JsonSerializer.Deserialize(content.Span, MasterKeyJson.Default.UsedMasterKeys);
        }
        catch (JsonException failure)
        {
            throw new InvalidDataException("The store's record of its master keys cannot be read.", failure);
        }

        return keys is not { Keys: not null } ? throw new InvalidDataException("The store's master key record has no key list.")
            : keys.Format > CurrentFormat ? throw new InvalidDataException(
                $"A newer release stored the names of the master keys in format {keys.Format}; this release reads {CurrentFormat}. "
                + "Upgrade this node.")
            : keys;
    }

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, MasterKeyJson.Default.UsedMasterKeys);
}
