using System.Collections.Concurrent;
using Cairn.Drives;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Changes;

/// <summary>Works on the log for a follower.</summary>
/// <returns>The pause before the next step; null: nothing is left until the log grows.</returns>
internal delegate ValueTask<TimeSpan?> FollowerStep(ChangeFollower follower, CancellationToken stopping);

/// <summary>Runs a job for each follower that is a part of the store, on one node.</summary>
/// <remarks>
/// Rule: the first node by name that has a drive online does the work. Each node judges that alone, so two may work at once for a
/// while, and steps must be correct even then. A node that takes over starts with a new worker, from the confirmed position.
/// </remarks>
internal sealed class OwnFollowers(StoreEngine engine, ChangeLog log)
{
    /// <summary>An idle job looks into memory so often.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentQueue<(string Prefix, Func<FollowerStep> Create)> _kinds = new();
    private readonly Dictionary<string, WantedJob> _jobs = new(StringComparer.Ordinal);

    /// <summary>Says how to make the worker of each follower whose name begins with a prefix.</summary>
    public void Add(string prefix, Func<FollowerStep> create) => _kinds.Enqueue((prefix, create));

    /// <summary>Starts the jobs that are this node's. One caller at a time.</summary>
    public void Start(ChangeLogState? state)
    {
        if (state is not { Followers.Count: > 0 } || !IsFirst())
        {
            return;
        }

        foreach (string name in state.Followers.Where(follower => follower.Since != default).Select(follower => follower.Name))
        {
            if (!_jobs.TryGetValue(name, out WantedJob? job)
                && _kinds.FirstOrDefault(kind => name.StartsWith(kind.Prefix, StringComparison.Ordinal)).Create is { } create)
            {
                _jobs[name] = job = CreateJob(name, create);
            }

            job?.Want();
        }
    }

    private WantedJob CreateJob(string name, Func<FollowerStep> create)
    {
        FollowerStep? step = null;
        (long, long)? idle = null;
        DateTimeOffset since = default;
        return new WantedJob(engine.Background, engine.Jobs.Add(name[ChangeLog.OwnPrefix.Length..]), async stopping =>
        {
            ChangeFollower? follower = (await log.FindStateAsync(stopping)).Value?.Find(name);
            if (follower is null || !IsFirst())
            {
                step = null;
                return null;
            }

            if (step is null || follower.Since != since)
            {
                (step, idle, since) = (create(), null, follower.Since);
            }

            if (idle is { } mark && !log.News.HasAnySince(mark))
            {
                return Period;
            }

            mark = log.News.GetMark();
            TimeSpan? pause = await step(follower, stopping);
            idle = pause is null ? mark : null;
            return pause ?? Period;
        });
    }

    /// <summary>It is this node's turn.</summary>
    public bool IsFirst()
    {
        StorePlacement placement = engine.Placement;
        (string? Node, bool IsOwn) first = default;
        for (int index = 0; index < placement.Drives.Count; index++)
        {
            LayoutDrive place = placement.Layout.Drives[index];
            if (place.Duty != LayoutDuty.Left
                && placement.Drives[index] is { State: DriveState.Online, Timing.IsDoubted: false } drive
                && (first.Node is null || string.CompareOrdinal(place.Node, first.Node) < 0))
            {
                first = (place.Node, drive.IsOwn);
            }
        }

        return first.IsOwn;
    }
}
