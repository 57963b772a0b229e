namespace Cairn.Tables.Storage;

/// <param name="MustBeAbsent">If-None-Match: *.</param>
/// <param name="ETag">If-Match, as the store gave it.</param>
public readonly record struct PutCondition(bool MustBeAbsent, string? ETag)
{
    public static PutCondition None => default;

    public static PutCondition Absent => new(true, null);

    /// <summary>The object is still as it was read; null means that it was absent.</summary>
    public static PutCondition Unchanged(string? etag) => new(etag is null, etag);
}
