namespace Cairn.Primitives.Files;

/// <summary>The entries that file systems, file servers and desktops create in any folder on their own.</summary>
/// <remarks>
/// Purpose: users cannot remove many of them, and others come back, so a drive must work beside them.
/// Invariants: no file or folder of a drive has such a name. The key of an object can, so this is no filter for keys.
/// See: docs/formats/drive.md.
/// </remarks>
public static class Housekeeping
{
    private static readonly string[] Patterns =
    [
        // File systems and their snapshots.
        "lost+found", ".snapshot", ".snapshots", "~snapshot", ".snap", ".zfs", ".ckpt*", ".etc", "aquota.user",
        "aquota.group",

        // Files that were deleted while they were open, and the recycle bins of file servers.
        ".nfs*", ".smbdelete*", ".__smb*", ".fuse_hidden*", ".recycle", ".recycle_bin",

        // Synology and QNAP.
        "#recycle", "#snapshot", "@eaDir", "@tmp", "@sharebin", "*@SynoEAStream", "*@SynoResource",
        ".SynologyWorkingDirectory", "@Recycle", "@Recently-Snapshot", "@Transcode", ".@*", ".streams",

        // Windows.
        "System Volume Information", "$RECYCLE.BIN", "Thumbs.db", "ehthumbs.db", "desktop.ini", "Desktop.ini",
        "$Recycle.Bin", "RECYCLER", "FOUND.0*", "*:Zone.Identifier",

        // macOS and the servers of its file sharing.
        ".DS_Store", "._*", ".fseventsd", ".Spotlight-V100", ".Trashes", ".TemporaryItems", ".DocumentRevisions-V100",
        ".VolumeIcon.icns", ".localized", ".apdisk", ".metadata_never_index*", ".com.apple.timemachine.*", "Icon\r",
        ".AppleDouble", ".AppleDB", ".AppleDesktop", "Network Trash Folder", "Temporary Items",

        // Linux desktops.
        ".Trash", ".Trash-*", ".directory",
    ];

    // A drive lists millions of shard files, so a general match of each pattern would be too slow.
    private static readonly HashSet<string> Names = [.. Patterns.Where(pattern => !pattern.Contains('*'))];
    private static readonly string[] Prefixes = [.. Patterns.Where(text => text[^1] == '*').Select(text => text[..^1])];
    private static readonly string[] Suffixes = [.. Patterns.Where(text => text[0] == '*').Select(text => text[1..])];

    /// <summary>Whether an entry of a folder has one of these names.</summary>
    public static bool IsName(string name) => Names.Contains(name)
        || Array.Exists(Prefixes, prefix => name.StartsWith(prefix, StringComparison.Ordinal))
        || Array.Exists(Suffixes, suffix => name.EndsWith(suffix, StringComparison.Ordinal));

    /// <summary>Whether a relative path leads to such an entry, or into one.</summary>
    public static bool IsInPath(string path) => Array.Exists(path.Split('/'), IsName);
}
