using Cairn.Cluster.Transport;
using Cairn.Objects.Engine;

namespace Cairn.Objects.Listing;

/// <summary>Decides whether a page that is passing over delete markers ends before it is full.</summary>
/// <remarks>Concurrency: one listing.</remarks>
/// <param name="limit">The time that the page may take; null: there is no limit.</param>
/// <param name="time">Measures it.</param>
/// <param name="requirement">Knows the versions of the other nodes.</param>
internal sealed class ListingDeadline(TimeSpan? limit, TimeProvider time, VersionRequirement requirement)
{
    private readonly long _started = time.GetTimestamp();
    private bool? _canAllNodesContinue;

    public bool HasPassed => time.GetElapsedTime(_started) >= limit;

    /// <summary>Any node may get the next request, and older ones cannot continue inside a common prefix.</summary>
    public async ValueTask<bool> MayEndInsidePrefixAsync(CancellationToken cancellationToken)
    {
        if (!HasPassed)
        {
            return false;
        }

        _canAllNodesContinue ??=
            await requirement.FindObstacleAsync(ProtocolRange.WithSafety, cancellationToken) is null;
        return _canAllNodesContinue.Value;
    }
}
