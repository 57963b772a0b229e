using Cairn.Objects.Checks;
using Cairn.Objects.Encryption;
using Cairn.Objects.Store;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Jobs;

/// <summary>What a node tells of its background work and its drives.</summary>
/// <param name="Node">As the layout calls it.</param>
/// <param name="Jobs">In the order in which they began; null when the node does not answer.</param>
/// <param name="Check">The check that goes on, or the last one since the node's start; null when there was none.</param>
public sealed record NodeJobs(string Node, IReadOnlyList<JobStatus>? Jobs, CheckReport? Check)
{
    /// <summary>The node's drives; null when it does not answer.</summary>
    public IReadOnlyList<OwnDriveStatus>? Drives { get; init; }

    /// <summary>The node's master keys; null when it does not answer, or has none to tell of.</summary>
    public MasterKeyReport? MasterKeys { get; init; }

    /// <summary>The master keys that the node lacks; null if it does not respond, or its release cannot tell.</summary>
    public MasterKeyCoverage? KeyCoverage { get; init; }

    /// <summary>The node's version can compare the contents of objects in a check.</summary>
    public bool ComparesContents { get; init; }

    /// <summary>Always false. It is a field of the message in wire versions 22 and 23.</summary>
    public bool IsOlder { get; init; }

    /// <summary>What the store's own node tells.</summary>
    public static NodeJobs Of(string node, ObjectStore store)
    {
        ArgumentNullException.ThrowIfNull(store);
        return new NodeJobs(node, store.Jobs.GetStatus(), store.Healing.GetCheck())
        {
            ComparesContents = true,
            Drives = store.Healing.GetOwnDrives(),
            MasterKeys = store.MasterKeys?.GetReport(),
            KeyCoverage = store.GetKeyCoverage(),
        };
    }
}
