using Cairn.Cluster.Transport;
using Cairn.Objects.Layout;

namespace Cairn.UnitTests.Objects.Rebalance;

/// <summary>An agreement of one, and nodes that say what they are told to.</summary>
internal sealed class LayoutOfOne(StoreLayout layout) : ILayoutRegister
{
    private Func<string, long> _floors = _ => 0;

    public StoreLayout Layout { get; set; } = layout;

    /// <summary>Whether nodes say that they fill their own drives.</summary>
    public bool AreMoving { get; init; }

    /// <summary>What a node says it speaks; 0: it does not answer.</summary>
    public Func<string, byte> Versions { get; set; } = static _ => ProtocolRange.Current.Newest;

    /// <summary>How many layouts a node is behind.</summary>
    public Func<string, long> Lags { get; set; } = static _ => 0;

    public void Set(Func<string, long> floors) => _floors = floors;

    public ValueTask<StoreLayout?> ReadAsync(CancellationToken cancellationToken) => new(Layout);

    public ValueTask<bool> TryChangeAsync(StoreLayout present, StoreLayout successor, CancellationToken cancellationToken)
    {
        bool isPresent = present.Epoch == Layout.Epoch;
        Layout = isPresent ? successor : Layout;
        return new(isPresent);
    }

    public ValueTask<bool> HasEnteredAsync(string node, CancellationToken cancellationToken) => new(true);

    public ValueTask<IReadOnlyList<NodeStanding>> AskAsync(CancellationToken cancellationToken) => new(
    [
        .. from node in Layout.Drives.Select(drive => drive.Node).Distinct()
           let version = Versions(node)
           where version > 0
           select new NodeStanding(node, Layout.Epoch - Lags(node), _floors(node)) { Version = version, IsMoving = AreMoving },
    ]);
}
