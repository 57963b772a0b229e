using Cairn.Client.Copying;

namespace Cairn.Cli.Transfers;

/// <summary>A file or an object, as it was when it was listed.</summary>
/// <param name="Name">The path below the root of its tree.</param>
/// <param name="Size">The size in bytes.</param>
/// <param name="ModifiedAt">The modification time.</param>
/// <param name="ETag">The ETag of an object, without quotes. It is empty for a file.</param>
internal sealed record TreeEntry(string Name, long Size, DateTimeOffset ModifiedAt, string ETag = "")
{
    /// <summary>The time of the last change. For a file this is its ctime, which tools that restore old files cannot set back.</summary>
    public DateTimeOffset ChangedAt { get; init; } = ModifiedAt;

    public VersionFacts Facts => new(ModifiedAt, Size, ETag);

    /// <summary>Whether this is one of the empty objects that consoles create to represent a folder.</summary>
    public bool IsFolderMarker => Size == 0 && Name is "" or [.., '/'];
}
