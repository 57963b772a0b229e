using Cairn.Client.Admin;
using Cairn.Objects.Healing;

namespace Cairn.Admin.Status;

/// <summary>Names the versions that cannot be read in the verdict.</summary>
internal static class LossAdvice
{
    /// <summary>The verdict names this many versions, and then says that there are more.</summary>
    public const int MaxNames = 20;

    /// <summary>Names the damage to the indexes of this node's drives that the store cannot repair by itself.</summary>
    public static async Task<IEnumerable<Advice>> FindOwnAsync(LostVersions lost)
    {
        string message = "These records may have been lost with part of a drive's index, so requests that depend on them fail. "
            + $"Upload or delete the damaged objects, and then give up the range on this node. {LostVersions.Listing.Describe()}";
        IReadOnlyList<string> ranges = await lost.DescribeRangesAsync();
        return ranges.Take(MaxNames)
            .Select(range => new Advice("dataLost", range, message, ClusterAdvice.Bad) { Remedy = LostVersions.Listing })
            .Concat(lost.GetRepairFailures().Select(drive => new Advice("healing", drive.Path, drive.Failure, ClusterAdvice.Bad)));
    }

    /// <summary>Names the ranges that serve again, although something may be missing from them.</summary>
    public static IEnumerable<Advice> DescribeUnproven(IReadOnlyList<string> ranges)
    {
        string message = "Several drives had index damage here. Cairn has restored all that was left, but a write, a delete, or a "
            + $"change of tags or locks may be lost. Check these keys, and then give up the range. {LostVersions.Listing.Describe()}";
        return ranges.Select(range => new Advice("dataLost", range, message, ClusterAdvice.Bad) { Remedy = LostVersions.Listing });
    }

    public static IEnumerable<Advice> Describe(IReadOnlyList<string> names, bool areDrivesAbsent)
    {
        string message = areDrivesAbsent
            ? "This version cannot be read. Bring back the drives that are offline, because they may hold its shards."
            : "This version cannot be read. Upload it again, revert it, or give it up.";
        IEnumerable<Advice> named = names.Take(MaxNames).Select(name => Advise(name, message));
        return names.Count > MaxNames ? named.Append(Advise("Other objects", "More versions cannot be read.")) : named;

        Advice Advise(string subject, string text) => new(
            areDrivesAbsent ? "dataUnreadable" : "dataLost",
            subject,
            $"{text} {LostVersions.Listing.Describe()}",
            ClusterAdvice.Bad)
        {
            Remedy = LostVersions.Listing,
        };
    }
}
