namespace Cairn.Security;

/// <summary>Where temporary keys come from.</summary>
/// <param name="Name">What the caller named the session when it asked for the keys.</param>
/// <param name="Started">When the keys were issued.</param>
public sealed record SessionOrigin(string Name, DateTimeOffset Started)
{
    /// <summary>When the keys cease to count.</summary>
    public DateTimeOffset Expires { get; init; }

    /// <summary>The era of the store's clock in which the session started.</summary>
    public int Era { get; init; }

    /// <summary>The access key that asked for the session; null for a user of a provider.</summary>
    public string? Parent { get; init; }

    /// <summary>It counts for the web console alone, which needs no signature; no key that signs requests counts there.</summary>
    public bool IsOfConsole { get; init; }
}
