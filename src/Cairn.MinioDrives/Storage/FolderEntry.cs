namespace Cairn.MinioDrives.Storage;

/// <summary>A name in a folder. A symbolic link to a folder is both a link and a folder.</summary>
public readonly record struct FolderEntry(string Name, bool IsFolder, bool IsLink);
