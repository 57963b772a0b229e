using Cairn.Migration.Sources;
using Cairn.Migration.Versions;

namespace Cairn.Migration.Buckets;

/// <summary>Dates the missing versions of a key so that they follow the copies that the target already has.</summary>
/// <remarks>
/// Purpose: a plan counts ticks among the versions of equal date. If the source has deleted some of those since an earlier run, the
/// copies of the others have later dates than this plan gives them.
/// Invariant: a date stays within its second, by which later runs recognize the copy.
/// Concurrency: one call at a time, for the oldest version first. A call may be repeated.
/// </remarks>
internal sealed class VersionPlacement(TargetBucket target, KeyPlan plan)
{
    private readonly int _lastPresent = plan.Versions.FindLastIndex(version => version.Matches(plan.FindListed(version)));
    private readonly ILookup<DateTimeOffset, SourceVersion> _extra = plan.Extra.ToLookup(copy => copy.Modified);
    private readonly Dictionary<int, DateTimeOffset> _placed = [];
    private int _index;

    public async Task<VersionPlan> PlaceAsync(VersionPlan version, CancellationToken cancellationToken)
    {
        _index = plan.Versions.IndexOf(version, _index);
        var listedDate = DateTimeOffset.FromUnixTimeMilliseconds(version.Modified.ToUnixTimeMilliseconds());
        DateTimeOffset date = version.Modified;
        if (_placed.TryGetValue(_index - 1, out DateTimeOffset previous))
        {
            Follow(previous);
        }
        else if (_index > 0 && plan.FindListed(plan.Versions[_index - 1]) is { } below && below.Modified >= listedDate)
        {
            Follow(await ReadDateAsync(version.Key, below, cancellationToken));
        }

        // The copy of a deleted version may have to stay, and must not hide a new version.
        if (_index > _lastPresent && _extra[listedDate].LastOrDefault() is { } extra)
        {
            Follow(await ReadDateAsync(version.Key, extra, cancellationToken));
        }

        _placed[_index] = date;
        return version with { Modified = date };

        void Follow(DateTimeOffset? other)
        {
            if (other?.AddTicks(1) is { } next && next > date && next.ToUnixTimeSeconds() == date.ToUnixTimeSeconds())
            {
                date = next;
            }
        }
    }

    /// <summary>Returns the exact date of a copy, or null if it is unknown or a client has written the version.</summary>
    private async Task<DateTimeOffset?> ReadDateAsync(string key, SourceVersion copy, CancellationToken cancellationToken)
    {
        if (!copy.IsDeleteMarker)
        {
            return (await target.FindAsync(key, copy.Id, cancellationToken))?.Planned;
        }

        // Only the millisecond of a delete marker is known. Its end is a safe guess unless a later copy has to stay on top.
        bool isCopy = VersionPlan.IsUuid(copy.Id) || !plan.Extra.Contains(copy);
        return isCopy && _index > _lastPresent ? copy.Modified.AddTicks(TimeSpan.TicksPerMillisecond - 1) : null;
    }
}
