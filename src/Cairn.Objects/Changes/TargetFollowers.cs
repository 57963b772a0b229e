using Cairn.Cluster.Transport;
using Cairn.Objects.Engine;

namespace Cairn.Objects.Changes;

/// <summary>The followers of the change log that copy objects to other S3 servers: one for each target.</summary>
/// <remarks>See: OwnFollowers, for which node does their work.</remarks>
public sealed class TargetFollowers
{
    /// <summary>Stands before the id of a target in its follower's name.</summary>
    public const string Prefix = ChangeLog.OwnPrefix + "replication:";

    private readonly ChangeLog _log;
    private readonly VersionRequirement _requirement;

    internal TargetFollowers(ChangeLog log, VersionRequirement requirement) => (_log, _requirement) = (log, requirement);

    /// <summary>Lets this node take part, until the store is closed.</summary>
    /// <param name="create">Makes the step of one follower, which returns the pause before the next.</param>
    public void Start(Func<Func<ChangeFollower, CancellationToken, ValueTask<TimeSpan?>>> create) =>
        _log.Own.Add(Prefix, () => create().Invoke);

    /// <summary>Keeps the log for a target from now on. Any node may have to work for it, so all must know how.</summary>
    /// <returns>Null: it is kept. Otherwise, in a sentence, what is in the way and what to do.</returns>
    public async ValueTask<string?> EnsureAsync(string target, CancellationToken cancellationToken) =>
        await _requirement.EnsureAsync(ProtocolRange.WithSites, cancellationToken)
        ?? await _log.EnsureOwnAsync(Prefix + target, cancellationToken);
}
