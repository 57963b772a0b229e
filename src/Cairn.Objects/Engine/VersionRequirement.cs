using System.Diagnostics.CodeAnalysis;
using Cairn.Cluster.Transport;
using Cairn.Objects.Layout;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine;

/// <summary>Allows records of a new kind once every node knows them, and keeps older programs out from then on.</summary>
/// <remarks>
/// Purpose: a program that does not know a kind of record passes over it. A drive that it rebuilds, or fills with a partition that
/// moves, would count in quorums without these records, and some of them would be lost.
/// Steps: (1) the layout says what a program must know: where that is enough, there is nothing to do; (2) every node of the
/// layout says what it knows; (3) the demand is agreed on in the layout, and programs that do not meet it refuse to start.
/// Not noticed: a node whose program is exchanged for an older one in the milliseconds between (2) and (3).
/// Concurrency: any caller. Only one at a time changes the layout. On slow drives, the consensus rounds of many concurrent writes
/// would keep aborting each other.
/// </remarks>
/// <param name="engine">Has the layout that this node works by.</param>
/// <param name="register">Null: the store has this process alone, and its layout never changes.</param>
internal sealed class VersionRequirement(StoreEngine engine, ILayoutRegister? register)
{
    /// <summary>Steps of movers may come in between.</summary>
    private const int MostAttempts = 10;

    private const string NoMajority = "Too few nodes are responding to agree on the layout. Start the nodes that are offline.";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>A node looks for a new layout as soon as it is asked.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly AsyncLock _changing = new();

    /// <summary>The highest version that this node has agreed on. The engine's layout shows it a little later.</summary>
    private byte _demanded;

    private ILayoutRegister? Register => register;

    /// <summary>Whether every node knows a version of the messages, by the layout that this node works by. A look into memory.</summary>
    [MemberNotNullWhen(false, nameof(Register))]
    public bool IsMet(byte version) => Register is null || engine.Layout.LeastVersion >= version;

    /// <param name="version">Of the messages between nodes: the first one whose programs know the records.</param>
    /// <param name="cancellationToken">The demand may have been agreed on.</param>
    /// <returns>Null when such records may be written; otherwise, in a sentence, what is in the way and what to do.</returns>
    public async ValueTask<string?> EnsureAsync(byte version, CancellationToken cancellationToken)
    {
        if (IsMet(version)) // (1)
        {
            return null;
        }

        for (int attempt = 0; attempt < MostAttempts; attempt++)
        {
            // A read that meets a slow change would start a competing round.
            (await _changing.AcquireAsync(cancellationToken)).Dispose();
            if (await Register.ReadAsync(cancellationToken) is not { } layout)
            {
                break;
            }

            if (layout.LeastVersion >= version)
            {
                return null;
            }

            if (FindObstacle(layout, await Register.AskAsync(cancellationToken), version) is { } obstacle) // (2)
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

    /// <summary>As EnsureAsync, and every node works by a layout that says so: from now on none does without.</summary>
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
            string? late = NodesOf(layout).FirstOrDefault(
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

    /// <summary>The same, and demands nothing: steps (1) and (2).</summary>
    public async ValueTask<string?> FindObstacleAsync(byte version, CancellationToken cancellationToken) =>
        IsMet(version) ? null
            : await Register.ReadAsync(cancellationToken) is not { } layout ? NoMajority
            : layout.LeastVersion >= version ? null
            : FindObstacle(layout, await Register.AskAsync(cancellationToken), version);

    /// <summary>Whether versions and uploads may have fields.</summary>
    public async ValueTask<bool> AllowsFieldsAsync(CancellationToken cancellationToken) =>
        await EnsureAsync(ProtocolRange.WithFields, cancellationToken) is null;

    private static IEnumerable<string> NodesOf(StoreLayout layout) =>
        layout.Drives.Where(drive => drive.Duty != LayoutDuty.Left).Select(drive => drive.Node)
            .Union(layout.Voters).Order(StringComparer.Ordinal);

    private static string? FindObstacle(StoreLayout layout, IReadOnlyList<NodeStanding> standings, byte version)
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
