using System.Globalization;

namespace Cairn.Backup.Format;

/// <summary>A state to which a whole store can be restored. Every finished run adds one to the catalog.</summary>
/// <param name="Time">
/// When the run began, or just after the previous run if a wrong clock has dated that one later. The state consists of the
/// catalog's entries that are valid at this time.
/// </param>
/// <param name="Ended">When the run ended. The state contains nothing that was written later.</param>
/// <param name="FailureCount">The number of items that the run could not save.</param>
public sealed record RestorePoint(DateTimeOffset Time, DateTimeOffset Ended, long FailureCount)
{
    /// <summary>The prefix of the catalog's keys for restore points. It sorts last, so that a run writes its point at the end.</summary>
    public const string Prefix = "times/";

    private const string FailuresHeader = "failures";

    public string Key => $"{Prefix}{Time.UtcDateTime:O}";

    /// <summary>The end, rounded up to a whole second. A restore to this time selects this point.</summary>
    public string Name => BackupTime.Format(Ended.AddTicks(TimeSpan.TicksPerSecond - 1));

    /// <summary>Returns the point that ended last by a time, or null. After a wrong clock, the ends are not in order.</summary>
    public static RestorePoint? FindAt(IEnumerable<RestorePoint> points, DateTimeOffset time) =>
        points.Where(point => point.Ended <= time).MaxBy(point => (point.Ended, point.Time));

    /// <summary>Lists the points that have not been pruned, oldest first.</summary>
    public static IAsyncEnumerable<RestorePoint> ListAsync(BucketArchive archive, BackupRun run, CancellationToken cancellationToken) =>
        new Catalogue(archive, run.Layers).ReadAsync(Prefix, cancellationToken)
            .SelectMany(history => history.Versions)
            .Select(entry =>
                new RestorePoint(entry.From, entry.Modified, long.Parse(entry.Headers[FailuresHeader], CultureInfo.InvariantCulture)));

    public SavedVersion ToEntry() => new("", Ended, false, 0, "", Time, new() { [FailuresHeader] = $"{FailureCount}" }, []);
}
