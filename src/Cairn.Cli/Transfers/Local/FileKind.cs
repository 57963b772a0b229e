namespace Cairn.Cli.Transfers.Local;

/// <summary>What an entry of a local folder is.</summary>
internal enum FileKind
{
    /// <summary>A device, a pipe or a socket.</summary>
    Special,

    File,

    Folder,

    /// <summary>A symbolic link, or a junction on Windows.</summary>
    Link,
}
