using System.Collections.Concurrent;
using Cairn.Cluster.Transport;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Formation;

/// <summary>Keeps a node from starting in a cluster that still runs an unsupported release.</summary>
/// <remarks>
/// Purpose: the node could not join such a cluster. It exits, so that the old release can be started in its place.
/// Steps: (1) before it opens its drives, the node asks the others for their versions; (2) while it waits to join, it
/// watches its links for an older node that was offline in step 1.
/// Invariant: the node starts if most nodes have dropped the old release. A forgotten node cannot join those, and must
/// not keep them from restarting. Nodes that still support it do not count, because it may be serving with them.
/// </remarks>
public static class ReleaseCheck
{
    /// <summary>A busy node responds within this time. Only silent nodes delay a start, and at most by this long.</summary>
    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>(1) Waits until the responses decide the matter, or until the timeout.</summary>
    /// <param name="responses">The calls of PeerRelease.AskAsync for all other nodes, by their names.</param>
    /// <param name="time">For the timeout.</param>
    /// <exception cref="FormationException">The node must not start.</exception>
    public static async Task RunAsync(IReadOnlyDictionary<string, Task<ProtocolRange?>> responses, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(responses);

        // With asynchronous continuations, WhenAny would complete on the thread pool, outside the scheduler.
        TaskCompletionSource decided = new();
        ConcurrentDictionary<string, ProtocolRange> known = new(StringComparer.Ordinal);
        Task all = Task.WhenAll(responses.Select(response => NoteAsync(response.Key, response.Value)));
        await Task.WhenAny(all, decided.Task).EndsWithinAsync(Timeout, time);
        string[] older = [.. known.Where(node => node.Value.Newest < ProtocolRange.OldestSupported).Select(node => node.Key)];
        Refuse(older, known.Values, responses.Count, "This node has not changed its drives");

        async Task NoteAsync(string node, Task<ProtocolRange?> response)
        {
            if (await response is { } versions)
            {
                known[node] = versions;
            }

            if (HasMajority(known.Values, responses.Count))
            {
                decided.TrySetResult();
            }
        }
    }

    /// <summary>(2) Judges the present state of the links to all other nodes.</summary>
    /// <exception cref="FormationException">The node must not start.</exception>
    internal static void CheckLinks(IReadOnlyList<(string Node, NodeLink Link)> others)
    {
        string[] older = [.. others.Where(other => other.Link.IsPeerUnsupported).Select(other => other.Node)];
        IEnumerable<ProtocolRange> known = others.Select(other => other.Link.Peer?.Versions).OfType<ProtocolRange>();
        Refuse(older, known, others.Count, "This node has not joined the cluster");
    }

    private static void Refuse(string[] older, IEnumerable<ProtocolRange> known, int otherCount, string state)
    {
        if (older.Length == 0 || HasMajority(known, otherCount))
        {
            return;
        }

        Array.Sort(older, StringComparer.Ordinal);
        string further = older.Length > 1 ? $" The same applies to {string.Join(", ", older.Skip(1))}." : "";
        throw new FormationException(
            $"{PeerRelease.DescribeUnsupported(older[0])}{further} {state}, so the release that it ran before still starts here.");
    }

    private static bool HasMajority(IEnumerable<ProtocolRange> known, int otherCount) =>
        2 * (known.Count(versions => versions.Oldest >= ProtocolRange.OldestSupported) + 1) > otherCount + 1;
}
