using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Objects.Caching;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Objects.RestoredDrives;
using Cairn.Primitives.Ids;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cairn.Objects.Store;

/// <summary>What a store is put together from.</summary>
public sealed record ObjectStoreParts
{
    /// <summary>S3's minimum for every part of a completed upload but the last, in bytes.</summary>
    public const long DefaultSmallestPart = 5 * 1024 * 1024;

    public required StoreLayout Layout { get; init; }

    /// <summary>Those of the layout's drives that are there, open. The store disposes them.</summary>
    public required IReadOnlyList<IDrive> Drives { get; init; }

    /// <summary>Those whose healing, and whose end after a crash, is this node's business; null: all of them.</summary>
    public IReadOnlyCollection<DriveId>? OwnDrives { get; init; }

    /// <summary>The places of this node's drives, which the status names.</summary>
    public IReadOnlyList<DriveBay> Bays { get; init; } = [];

    /// <summary>Detects drives that were restored from a snapshot; already started. If null, every drive is trusted.</summary>
    public MarkExchange? Marks { get; init; }

    /// <summary>The layout that the nodes agree on; null: it is what this process says, and never changes.</summary>
    public ILayoutRegister? Register { get; init; }

    /// <summary>The other nodes of the store; null: there are none.</summary>
    public ICachePeers? Peers { get; init; }

    /// <summary>What the data keys of objects are encrypted with; null: this node has no master key.</summary>
    public IMasterKeys? MasterKeys { get; init; }

    public required StoreEnvironment Environment { get; init; }

    public QuorumOptions Options { get; init; } = new();

    public HealOptions HealOptions { get; init; } = new();

    /// <summary>Gets a line when background work begins to fail, and when it works again.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>In bytes; tests take less than the default.</summary>
    public long SmallestPart { get; init; } = DefaultSmallestPart;
}
