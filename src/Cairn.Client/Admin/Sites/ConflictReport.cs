namespace Cairn.Client.Admin.Sites;

/// <summary>A write that is kept beside its object.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Key">The object.</param>
/// <param name="Reason">concurrent, locked or restored.</param>
/// <param name="Kept">The write in the log.</param>
/// <param name="Current">What the key shows now; null: nothing.</param>
/// <param name="Logged">When it was put into the log.</param>
public sealed record ConflictReport(string Bucket, string Key, string Reason, WriteReport Kept, WriteReport? Current, DateTimeOffset Logged)
{
    /// <summary>Nobody has written the key since. The entry stays for that long, whatever its age.</summary>
    public bool IsOpen { get; init; }
}
