using System.Diagnostics.CodeAnalysis;
using Cairn.Cluster.Transport;
using Cairn.Objects.Layout;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine;

/// <summary>
/// Allows a new kind of record once every node understands it, and keeps older binaries out of the cluster from then
/// on.
/// </summary>
/// <remarks>
/// Purpose: a binary skips the kinds of records that it does not know. If it rebuilt a drive or moved a partition to
/// one, that drive would count toward quorums without these records, and some of them would be lost.
/// Steps:
/// (1) The layout states the minimum wire version. If that is high enough, there is nothing to do.
/// (2) Every node in the layout reports the version that it supports.
/// (3) The nodes agree on a layout with the new minimum. Binaries that do not meet it refuse to start.
/// Limits: a downgrade of a node in the milliseconds between (2) and (3) is not detected.
/// Concurrency: any caller. Only one at a time changes the layout. On slow drives, the consensus rounds of many
/// concurrent writes would keep aborting each other.
/// </remarks>
/// <param name="engine">Provides the layout that this node currently uses.</param>
/// <param name="register">
/// The layout register, or null if this process is the store's only node and its layout never changes.
/// </param>
internal sealed class VersionRequirement(StoreEngine engine, ILayoutRegister? register)
{
    /// <summary>Partition moves also change the layout, so an attempt can lose to one of their steps.</summary>
    private const int MostAttempts = 10;

    private const string NoMajority = "Too few nodes are responding to agree on the layout. Start the nodes that are offline.";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>This is enough, because a node looks for a new layout as soon as it is asked for its status.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly AsyncLock _changing = new();

    /// <summary>The highest version that this node has agreed on. The engine's layout shows it a little later.</summary>
    private byte _demanded;

    private ILayoutRegister? Register => register;

    /// <summary>
    /// Whether this node's current layout guarantees that every node supports a wire version. This does no I/O.
    /// </summary>
    [MemberNotNullWhen(false, nameof(Register))]
    public bool IsMet(byte version) => Register is null || engine.Layout.LeastVersion >= version;

    /// <param name="version">The first wire version whose binaries understand the records.</param>
    /// <param name="cancellationToken">After cancellation, the new minimum may or may not have been agreed on.</param>
    /// <returns>
    /// Null if such records may be written. Otherwise, a sentence that names the obstacle and the remedy.
    /// </returns>
    public ValueTask<string?> EnsureAsync(byte version, CancellationToken cancellationToken) =>
        EnsureAsync(version, ignoresAbsent: false, cancellationToken);

    private async ValueTask<string?> EnsureAsync(byte version, bool ignoresAbsent, CancellationToken cancellationToken)
    {
        if (IsMet(version)) // (1)
        {
            return null;
        }

        for (int attempt = 0; attempt < MostAttempts; attempt++)
        {
            // Wait for a change in progress, because a read that overlaps a slow change would start a competing round.
            (await _changing.AcquireAsync(cancellationToken)).Dispose();
            if (await Register.ReadAsync(cancellationToken) is not { } layout)
            {
                break;
            }

            if (layout.LeastVersion >= version)
            {
                return null;
            }

            IReadOnlyList<NodeStanding> standings = await Register.AskAsync(cancellationToken); // (2)
            if (FindObstacle(layout, standings, version) is { } obstacle
                && (!ignoresAbsent || standings.Any(node => node.Version < version)))
            {
                return obstacle;
            }

            using AsyncLock.Holder held = await _changing.AcquireAsync(cancellationToken);
            if (_demanded >= version || await Register.TryChangeAsync(layout, layout.Demand(version), cancellationToken)) // (3)
            {
                _demanded = Math.Max(_demanded, version);
                return null;
            }
        }

        return NoMajority;
    }

    /// <summary>
    /// Does what EnsureAsync does, and then waits until every node has applied a layout with the new minimum. From then
    /// on, no node uses a layout without it.
    /// </summary>
    public async ValueTask<string?> EnsureEverywhereAsync(byte version, CancellationToken cancellationToken)
    {
        if (await EnsureAsync(version, cancellationToken) is { } problem)
        {
            return problem;
        }

        if (Register is null)
        {
            return null;
        }

        TimeProvider time = engine.Environment.Time;
        long started = time.GetTimestamp();
        if (await Register.ReadAsync(cancellationToken) is not { } layout)
        {
            return NoMajority;
        }

        while (true)
        {
            IReadOnlyList<NodeStanding> standings = await Register.AskAsync(cancellationToken);

            // A drained node is no longer in the layout, but it serves requests for as long as it runs.
            string? late = NodesOf(layout).Union(standings.Select(standing => standing.Node)).FirstOrDefault(
                node => !standings.Any(standing => standing.Node == node && standing.Epoch >= layout.Epoch));
            if (late is null)
            {
                return null;
            }

            if (time.GetElapsedTime(started) > Patience)
            {
                return $"{late} is not responding or has not applied the latest layout yet: start it and try again.";
            }

            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    /// <summary>Runs only steps (1) and (2): returns the obstacle, if any, without raising the minimum.</summary>
    public async ValueTask<string?> FindObstacleAsync(byte version, CancellationToken cancellationToken) =>
        IsMet(version) ? null
            : await Register.ReadAsync(cancellationToken) is not { } layout ? NoMajority
            : layout.LeastVersion >= version ? null
            : FindObstacle(layout, await Register.AskAsync(cancellationToken), version);

    /// <summary>Whether a node that responds is older. Absent nodes do not count.</summary>
    public async ValueTask<bool> HasOlderNodeAsync(byte version, CancellationToken cancellationToken) =>
        !IsMet(version) && (await Register.AskAsync(cancellationToken)).Any(node => node.Version > 0 && node.Version < version);

    /// <summary>Raises the minimum unless a node that responds is older. Returns whether the minimum holds.</summary>
    /// <remarks>
    /// A recovery cannot wait for nodes that may never return. If one of them is older, it must be upgraded to start.
    /// </remarks>
    public async ValueTask<bool> TryImposeAsync(byte version, CancellationToken cancellationToken) =>
        await EnsureAsync(version, ignoresAbsent: true, cancellationToken) is null;

    /// <summary>Whether versions and uploads may have fields. Raises the minimum wire version if necessary.</summary>
    public async ValueTask<bool> AllowsFieldsAsync(CancellationToken cancellationToken) =>
        await EnsureAsync(ProtocolRange.WithFields, cancellationToken) is null;

    private static IEnumerable<string> NodesOf(StoreLayout layout) =>
        layout.Drives.Where(drive => drive.Duty != LayoutDuty.Left).Select(drive => drive.Node)
            .Union(layout.Voters).Order(StringComparer.Ordinal);

    /// <summary>
    /// Returns a sentence about a node of the layout that is not known to support the version, or null.
    /// </summary>
    public static string? FindObstacle(StoreLayout layout, IReadOnlyList<NodeStanding> standings, byte version)
    {
        Dictionary<string, byte> known = standings.ToDictionary(standing => standing.Node, standing => standing.Version);
        foreach (string node in NodesOf(layout))
        {
            byte newest = known.GetValueOrDefault(node);
            if (newest < version)
            {
                return newest == 0
                    ? $"{node} is not responding and may be running an older version: start it first."
                    : $"{node} runs an older version: update it first.";
            }
        }

        return null;
    }
}
