using System.Text.Json;
using System.Text.Json.Serialization;
using Cairn.Objects.Documents;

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

    /// <summary>The keys that versions from other stores need, and that a node could not find; null if none.</summary>
    public IReadOnlyList<UnidentifiedMasterKey>? Unidentified { get; init; }

    /// <summary>The name of the survey that has been requested and has not finished; null if there is none.</summary>
    public string? Survey { get; init; }

    /// <summary>A survey has finished, so the document also covers versions that an older release received.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsSurveyed { get; init; }

    public UsedMasterKey? Find(string name, string fingerprint) =>
        Keys.FirstOrDefault(key => key.Name == name && key.Fingerprint == fingerprint);

    /// <summary>Adds a key, or replaces the entry with its name and fingerprint.</summary>
    public UsedMasterKeys With(UsedMasterKey key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return Find(key.Name, key.Fingerprint) is { } present
            ? this with { Keys = [.. Keys.Select(known => known == present ? key : known)] }
            : this with { Keys = [.. Keys, key] };
    }

    /// <summary>Requests a survey, which must confirm each unidentified key.</summary>
    /// <param name="name">Differs from the names of all earlier surveys.</param>
    public UsedMasterKeys RequestSurvey(string name) => this with
    {
        Survey = name,
        Unidentified = Unidentified?.Select(key => key with { IsDoubted = true }).ToArray(),
    };

    /// <summary>Ends the survey, and forgets the unidentified keys that it did not confirm.</summary>
    public UsedMasterKeys FinishSurvey()
    {
        UnidentifiedMasterKey[] confirmed = [.. Unidentified?.Where(key => !key.IsDoubted) ?? []];
        return this with { Survey = null, IsSurveyed = true, Unidentified = confirmed.Length == 0 ? null : confirmed };
    }

    /// <summary>Returns a message with the remedy for each unidentified key that is certainly missing.</summary>
    public IEnumerable<string> DescribeUnidentified() => (Unidentified ?? []).Where(key => !key.IsDoubted).Select(key =>
        $"Objects from another site cannot be read, because their master key {key.Name} is missing. Append the lines "
        + "of the other sites' master key files to the file on every node, even if a key of that name is already there.");

    /// <summary>Decodes the document, or returns None if the store has none.</summary>
    public static UsedMasterKeys Of(Document? document) => document?.Decode(Decode) ?? None;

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
