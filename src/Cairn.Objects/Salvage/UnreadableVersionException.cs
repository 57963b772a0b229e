namespace Cairn.Objects.Salvage;

/// <summary>A version cannot be salvaged. This is no IOException, so that it differs from a target's failure.</summary>
public sealed class UnreadableVersionException(string message) : Exception(message)
{
    /// <summary>Whether there were enough shards, but at least one of them held wrong bytes.</summary>
    internal bool IsMismatch { get; init; }
}
