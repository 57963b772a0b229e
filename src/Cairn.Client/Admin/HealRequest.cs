namespace Cairn.Client.Admin;

/// <summary>Asks for a check of what is stored.</summary>
public sealed record HealRequest
{
    /// <summary>Null: all buckets.</summary>
    public string? Bucket { get; init; }

    /// <summary>Only keys that begin so; needs a bucket.</summary>
    public string? Prefix { get; init; }

    /// <summary>Reads all data and compares it with its checksums and ETags; otherwise it only looks whether it is there.</summary>
    public bool Verify { get; init; }
}
