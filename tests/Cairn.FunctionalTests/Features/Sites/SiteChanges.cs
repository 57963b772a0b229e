using Cairn.Client.S3;
using Cairn.FunctionalTests.Features.Model;

namespace Cairn.FunctionalTests.Features.Sites;

/// <summary>What has happened at one site, as far as it entitles or obliges the other site to change.</summary>
internal sealed class SiteChanges
{
    /// <summary>The versions that this site has had and no longer has.</summary>
    public HashSet<S3ListedVersion> Removed { get; } = [];

    /// <summary>Those of them that were removed here since the last meeting.</summary>
    public HashSet<S3ListedVersion> Deleted { get; } = [];

    /// <summary>The versions whose tags have changed here since the last meeting.</summary>
    public HashSet<S3ListedVersion> Retagged { get; } = [];

    /// <summary>The versions whose locks have changed here since the last meeting.</summary>
    public HashSet<S3ListedVersion> Relocked { get; } = [];

    /// <summary>Those of them whose legal hold has changed.</summary>
    public HashSet<S3ListedVersion> Reheld { get; } = [];

    /// <summary>The versions whose locks have ever changed here. A restored site may not know of that.</summary>
    public HashSet<S3ListedVersion> EverRelocked { get; } = [];

    /// <summary>The null versions that have lost a conflict here without reaching the other site, or against a lost version.</summary>
    public HashSet<S3ListedVersion> HiddenLosers { get; } = [];

    /// <summary>The null versions that have lost a conflict at either site. They may return if their winner is given up.</summary>
    public HashSet<S3ListedVersion> Losers { get; } = [];

    /// <summary>The versions that were written here since the last meeting.</summary>
    public HashSet<S3ListedVersion> Written { get; } = [];

    /// <summary>The markers of lifecycle, each with the version that it has expired.</summary>
    public Dictionary<S3ListedVersion, S3ListedVersion> Expiries { get; } = [];

    /// <summary>Whether the site has gone back in time since the last meeting. Its backup may hold changes that were never sent.</summary>
    public bool IsRestored { get; private set; }

    /// <summary>Whether lifecycle may act here without the other site.</summary>
    public bool HasExcuse { get; set; }

    /// <summary>Whether a client has deleted the bucket here since the last meeting.</summary>
    public bool HasDeletedBucket { get; set; }

    public void Note(Difference difference, ChangeOrigin origin)
    {
        S3ListedVersion[] added = [.. difference.Added.Select(version => version.Listed)];

        // Giving up a lost version is no reason for the other site to drop its copy.
        S3ListedVersion[] removed = [.. difference.Removed.Where(_ => origin != ChangeOrigin.Loss).Select(version => version.Listed)];
        Removed.ExceptWith(added);
        Deleted.ExceptWith(added);
        Removed.UnionWith(removed);
        if (origin == ChangeOrigin.Site)
        {
            return;
        }

        Deleted.UnionWith(removed);
        Written.UnionWith(added);
        bool IsWinnerGone(S3ListedVersion loser) => difference.Removed.Any(gone => (gone.Key, gone.Listed.Id) == (loser.Key, loser.Id));
        if (origin == ChangeOrigin.Loss)
        {
            HiddenLosers.UnionWith(Losers.Where(IsWinnerGone));
        }
        else
        {
            HiddenLosers.RemoveWhere(IsWinnerGone);
            Losers.RemoveWhere(IsWinnerGone);
        }

        foreach (SeenVersion amended in difference.Amended)
        {
            SeenVersion old = difference.Before.Find(amended)!;
            Retagged.UnionWith(old.Tags == amended.Tags ? [] : [amended.Listed]);
            Reheld.UnionWith(old.IsHeld == amended.IsHeld ? [] : [amended.Listed]);
            Relocked.UnionWith((old.IsHeld, old.RetainUntil) == (amended.IsHeld, amended.RetainUntil) ? [] : [amended.Listed]);
        }

        EverRelocked.UnionWith(Relocked);
        foreach (SeenVersion marker in difference.Added.Where(marker => origin == ChangeOrigin.Lifecycle && !marker.IsNull))
        {
            Expiries[marker.Listed] = difference.Before[marker.Key][0].Listed;
        }
    }

    public void Restore(BucketView restored)
    {
        Clear();
        Removed.ExceptWith(restored.Versions.Select(version => version.Listed));
        IsRestored = true;
    }

    public void Clear()
    {
        Array.ForEach([Deleted, Retagged, Relocked, Reheld, Written], changes => changes.Clear());
        Expiries.Clear();
        (IsRestored, HasExcuse, HasDeletedBucket) = (false, false, false);
    }
}
