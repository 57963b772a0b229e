namespace Cairn.Drives.Os;

/// <summary>What holds a path in a container, which decides whether its files outlive the container.</summary>
public enum StorageKind
{
    /// <summary>A named volume, a folder of the host, or a file that the platform provides to each container.</summary>
    Persistent,

    /// <summary>The container's own file system.</summary>
    Layer,

    AnonymousVolume,

    EmptyDir,

    Memory,
}
