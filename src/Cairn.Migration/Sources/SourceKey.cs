namespace Cairn.Migration.Sources;

/// <summary>A key with its versions and delete markers, newest first.</summary>
public sealed record SourceKey(string Key, IReadOnlyList<SourceVersion> Versions)
{
    /// <summary>
    /// The reasons why versions may be missing from the list, such as damaged metadata. For a directory that cannot be listed, the
    /// key is the directory's prefix. A migration reports each reason and deletes nothing from that bucket.
    /// </summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>Sentences for the report about conditions that lose no data.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
