namespace Cairn.Delivery.Replication;

/// <summary>A key that may have to be brought to a target.</summary>
/// <param name="Key">Here.</param>
/// <param name="Versions">The ids of the versions that were written or changed.</param>
/// <param name="HasRemoval">A version of it was removed.</param>
public sealed record KeyChange(string Key, string[] Versions, bool HasRemoval)
{
    /// <summary>Why the last attempt failed; null: none did.</summary>
    public string? Error { get; init; }

    /// <summary>One change for all of a key.</summary>
    public static KeyChange Merge(IReadOnlyList<KeyChange> changes) =>
        new(changes[0].Key, [.. changes.SelectMany(change => change.Versions).Distinct()], changes.Any(change => change.HasRemoval))
        {
            Error = changes[^1].Error,
        };
}
