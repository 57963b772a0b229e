namespace Cairn.MinioDrives.Storage;

/// <summary>What a path leads to. The numbers are sent between nodes, so they must not change.</summary>
public enum PathKind
{
    Absent = 0,
    File = 1,
    Folder = 2,
}
