namespace Cairn.Objects.Encryption;

/// <summary>Whether a node has every master key that the store's objects need.</summary>
/// <param name="Missing">One message for each missing key, with the key's name and the remedy.</param>
/// <param name="Unknown">Why further keys may be missing, as a sentence; null if the list is complete.</param>
public sealed record MasterKeyCoverage(IReadOnlyList<string> Missing, string? Unknown)
{
    /// <summary>The node can decrypt every object.</summary>
    public static MasterKeyCoverage Complete { get; } = new([], null);
}
