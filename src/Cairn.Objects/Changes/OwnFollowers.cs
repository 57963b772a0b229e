using System.Collections.Concurrent;
using Cairn.Objects.Engine;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Changes;

/// <summary>Does one step of a follower's work.</summary>
/// <returns>The delay before the next step, or null if there is nothing to do until the log grows.</returns>
internal delegate ValueTask<TimeSpan?> FollowerStep(ChangeFollower follower, CancellationToken stopping);

/// <summary>Runs a job for each follower that is part of the store, on one node.</summary>
/// <remarks>
/// Rule: the first online node of the <see cref="NodeOrder"/> runs all of them. Each node decides this alone, so two may work at once for
/// a while, and steps must be correct even then. A node that takes over starts a new worker at the confirmed position.
/// Upgrades: the followers are not spread over the nodes by name. No other node steps in for an online node that leaves a follower
/// alone, so all versions in a cluster must make the same choice.
/// </remarks>
internal sealed class OwnFollowers(StoreEngine engine, ChangeLog log)
{
    /// <summary>An idle job checks at this interval whether it is still responsible. A new segment wakes it at once.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly ConcurrentQueue<(string Prefix, Func<FollowerStep> Create, TimeSpan Overlap)> _kinds = new();
    private readonly Dictionary<string, WantedJob> _jobs = new(StringComparer.Ordinal);

    /// <summary>Registers the factory of workers for the followers whose names start with a prefix.</summary>
    /// <param name="prefix">The start of the followers' names.</param>
    /// <param name="create">Creates a worker.</param>
    /// <param name="overlap">How long a worker continues after another node has become responsible.</param>
    public void Add(string prefix, Func<FollowerStep> create, TimeSpan overlap = default) => _kinds.Enqueue((prefix, create, overlap));

    /// <summary>Starts the jobs. Call this only while this node is responsible for them. One caller at a time.</summary>
    public void Start(ChangeLogState? state)
    {
        if (state is not { Followers.Count: > 0 })
        {
            return;
        }

        foreach (string name in state.Followers.Where(follower => follower.Since != default).Select(follower => follower.Name))
        {
            if (!_jobs.TryGetValue(name, out WantedJob? job)
                && _kinds.FirstOrDefault(kind => name.StartsWith(kind.Prefix, StringComparison.Ordinal)) is (_, { } create, var overlap))
            {
                _jobs[name] = job = CreateJob(name, create, overlap);
            }

            job?.Want();
        }
    }

    private WantedJob CreateJob(string name, Func<FollowerStep> create, TimeSpan overlap)
    {
        FollowerStep? step = null;
        (long, long)? idle = null;
        DateTimeOffset since = default;
        TimeProvider time = engine.Environment.Time;
        long lastResponsible = time.GetTimestamp();
        JobPolicy policy = new()
        {
            WaitAsync = (delay, token) => idle is { } mark ? log.News.WaitAsync(mark, delay, token) : Task.Delay(delay, time, token),
        };
        return new WantedJob(engine.Background, engine.Jobs.Add(name[ChangeLog.OwnPrefix.Length..], policy), async stopping =>
        {
            ChangeFollower? follower = (await log.FindStateAsync(stopping)).Value?.Find(name);
            bool isResponsible = log.IsWorker;
            lastResponsible = isResponsible ? time.GetTimestamp() : lastResponsible;
            if (follower is null || (!isResponsible && time.GetElapsedTime(lastResponsible) >= overlap))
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
                return time.GetAlignedDelay(Period);
            }

            mark = log.News.GetMark();
            TimeSpan? pause = await step(follower, stopping);
            idle = pause is null ? mark : null;
            return pause ?? time.GetAlignedDelay(Period);
        });
    }
}
