using Cairn.Drives.Os;

namespace Cairn.Server.Options;

/// <summary>The validated settings with which a node takes MinIO's place in a container.</summary>
internal sealed record ImageModel
{
    /// <summary>The user that a node becomes if it starts as root, or null if it keeps its user.</summary>
    public UnixUser? User { get; init; }

    public bool HasFolderBuckets { get; init; }

    /// <summary>The files and folders that other settings name, and that the user has to read.</summary>
    public IReadOnlyList<string> Inputs { get; init; } = [];
}
