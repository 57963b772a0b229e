using Cairn.Cluster.Transport;
using Cairn.Federation.Formats;
using Cairn.Federation.Reporting;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Running;

/// <summary>Puts into sentences what is wrong with this site, and with the others as far as it knows. It reads only memory.</summary>
internal sealed class SiteProblems(RunningSite running)
{
    private const string Full = "Its drives are full, so it takes only deletes from the other sites. Free some space, or add drives.";

    /// <summary>A site that lacks older changes than this makes the federation degraded.</summary>
    private static readonly TimeSpan MostLag = TimeSpan.FromMinutes(15);

    /// <summary>After a start, the complete time is that of the last change until the first mark has arrived.</summary>
    private static readonly TimeSpan FirstMark = TimeSpan.FromMinutes(1);

    private readonly SiteContext _site = running.Context;
    private readonly long _started = running.Context.Time.GetTimestamp();

    public bool IsFull { get; set; }

    /// <summary>What the other sites are told as well.</summary>
    public IEnumerable<string> ListShared() =>
    [
        .. IsFull ? [Full] : (string[])[],
        .. _site.Store.GetKeyCoverage().Missing,
    ];

    public IEnumerable<string> List(SiteState state, MemberStatus[] others) =>
    [
        .. state == SiteState.Left
            ? ["This site was removed from the federation, or was replaced. It refuses writes in the modes quorum and sync until you set "
                + "the mode async. To rejoin, use empty drives."]
            : (string[])[],
        .. others.Where(other => other.ClockLead?.Duration() > ReplicaCatalog.MostLead).Select(other =>
            $"The clock of site {other.Member.Name} differs by {other.ClockLead!.Value.TotalSeconds:0} s: "
            + "writes are delayed at the site whose clock is behind. Synchronize the clocks."),
        .. others.Select(other => other.Member.Name).Append(running.Members.Own.Name).CountBy(name => name).Where(name => name.Value > 1)
            .Select(name => $"Two sites are named {name.Key}. Rename one of them. If one no longer exists, remove it by its ID."),
        .. others.SelectMany(List),
        .. ListLifecycle(others),
        .. IsFull ? [$"Site {running.Members.Own.Name}: {Full}"] : (string[])[],
        .. _site.Store.GetKeyCoverage().Missing,
    ];

    /// <summary>What an operator should know although nothing is wrong.</summary>
    public IEnumerable<string> ListNotes(MemberStatus[] others) =>
    [
        .. _site.Options.LocalBuckets.Select(bucket =>
            $"If you use SQL tables, back them up: sites do not replicate their bucket, {bucket}."),
        .. others.Where(other => running.IsExcused(other.Member))
            .Select(other => $"Site {other.Member.Name} is excused: lifecycle does not wait for it until this site has caught up with it."),
        .. others.Where(other => IsOlder(other.Member) && !running.IsExcused(other.Member)).Select(other =>
            $"Site {other.Member.Name} runs a release before 0.5.0. Until it is upgraded, lifecycle runs only there, and may delete "
            + "versions that were changed or locked here during an outage."),
    ];

    private static string Describe(TimeSpan time) => time.TotalHours >= 48 ? $"{time.TotalDays:0} days"
        : time.TotalMinutes >= 120 ? $"{time.TotalHours:0} hours"
        : $"{time.TotalMinutes:0} minutes";

    private bool IsOlder(SiteMember other) => running.Links.GetVersion(other) is > 0 and < ProtocolRange.WithIntegrity;

    private IEnumerable<string> List(MemberStatus other)
    {
        string name = other.Member.Name;
        SiteProgress progress = running.ProgressOf(other.Member.Id);
        Receipt? receipt = other.State == SiteState.Failed ? null : running.Members.FindReceipt(other.Member.Id)?.Receipt;
        TimeSpan? lag = _site.Time.GetUtcNow() - (IsOlder(other.Member) ? progress.Oldest : progress.Whole ?? progress.Oldest);
        return
        [
            .. progress.Problems ?? [],
            .. (receipt?.Problems ?? []).Select(problem => $"Site {name} reports: {problem}"),
            .. (receipt?.LocalBuckets ?? []).Where(bucket => _site.Shares(bucket) && running.Ledger.HasBucket(bucket)).Select(bucket =>
                $"The bucket {bucket} is not replicated to site {name}, which keeps its SQL tables under that name. "
                + "Move the objects to a bucket with another name."),
            .. other.Behind > MostLag
                ? [$"Site {name} is {Describe(other.Behind)} behind this site. Check its link and the bandwidth limits."]
                : (string[])[],
            .. lag > MostLag && _site.Time.GetElapsedTime(_started) > FirstMark
                ? [$"This site may lack the changes that site {name} has made in the last {Describe(lag.Value)}."]
                : (string[])[],
        ];
    }

    private IEnumerable<string> ListLifecycle(MemberStatus[] others)
    {
        long bytes = _site.Store.Jobs.GetBytesWaitingForSites();
        string waits = FormattableString.Invariant($"In its last pass, lifecycle kept {bytes:N0} bytes of expired versions on this node");
        if (bytes > 0 && running.FindUnmetSeed() is { } seed)
        {
            return [$"{waits}, because it has never reached the site at {seed}. Start that site, or remove it from --site-seeds."];
        }

        return others.Where(other => bytes > 0 && other.State == SiteState.Failed && !running.IsExcused(other.Member)).Select(other =>
            $"{waits}, because site {other.Member.Name} is offline. "
            + $"To let them expire without that site, run 'cairn admin site excuse {other.Member.Name}'.");
    }
}
