using Cairn.Operator.Stores.Planning;

namespace Cairn.Operator.Stores;

/// <summary>The two revisions that a Store's pods can have: the desired one and that of the checkpoint.</summary>
/// <remarks>
/// Purpose: the number of drives is part of a revision, so new drives are rolled out and rolled back like an image.
/// Invariants: no template lacks a drive that may hold data, whatever the spec or a rollback asks for.
/// </remarks>
internal sealed class StoreRevisions
{
    private readonly StoreNames _names;
    private readonly StoreSpec _spec;
    private readonly PodSettings _current;
    private readonly int _initialDrives;
    private readonly int _minDrives;

    /// <param name="names">The names of the Store's objects.</param>
    /// <param name="spec">The Store's spec.</param>
    /// <param name="settings">The pod settings in the spec.</param>
    /// <param name="status">The Store's status, in which the initial number of drives must be set.</param>
    public StoreRevisions(StoreNames names, StoreSpec spec, PodSettings settings, StoreStatus status)
    {
        _names = names;
        _spec = spec;
        _initialDrives = status.InitialDrivesPerNode!.Value;
        _minDrives = status.DrivesPerNode;
        int added = spec.DrivesPerNode - _initialDrives;
        Desired = settings with { AddedDrives = added > 0 ? added : null };
        DesiredRevision = Desired.ComputeRevision();
        _current = status.Current ?? Desired;
    }

    public PodSettings Desired { get; }

    public string DesiredRevision { get; }

    public PodSettings GetSettings(string revision) => revision == DesiredRevision ? Desired : _current;

    public int CountDrives(string revision) => _initialDrives + (GetSettings(revision).AddedDrives ?? 0);

    /// <summary>Returns the number of drives that may hold data. It never falls.</summary>
    public int CountUsedDrives(string revision, IEnumerable<ObservedNode> nodes)
    {
        // An administrator can add a node's new drives to the layout before the other nodes have theirs.
        int inLayout = Math.Min(nodes.Max(node => node.Drives), _spec.DrivesPerNode);
        return Math.Max(_minDrives, Math.Max(inLayout, CountDrives(revision)));
    }

    public NodeManifest CreateManifest(string revision, int usedDrives) =>
        new(_names, _spec with { DrivesPerNode = Math.Max(usedDrives, CountDrives(revision)) }, GetSettings(revision));
}
