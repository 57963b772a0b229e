using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Cli.Backup.Buckets;
using Cairn.Client.Admin;
using Cairn.Client.Copying;
using Cairn.Client.S3;
using Cairn.Primitives.Ids;

namespace Cairn.Cli.Backup;

/// <summary>Brings the history of one key up to date with the bucket.</summary>
/// <remarks>
/// Invariant: the listing decides which versions exist. Changes only supply the times of removals and amendments, so their order and
/// their repetition do no harm. Without a change, such a time is the start of the run.
/// Failure: a version that the store refuses is recorded with its problem, so that a restore cannot pass over it in silence.
/// </remarks>
internal sealed class KeyCapture(IBucket bucket, PackWriter packs, DateTimeOffset start, BackupProgress progress)
{
    private const string Replaced = "The object was replaced each time before it could be read. The next run will try again.";

    private static readonly TimeSpan ClockTolerance = TimeSpan.FromMinutes(1);

    /// <summary>A key that is replaced this often between listing and reading waits for the next run.</summary>
    public required int MostAttempts { get; init; }

    /// <summary>Whether a new version begins with the run, whatever its date.</summary>
    public bool DatesByRun { get; init; }

    /// <summary>The time of the last finished run, or null before the first one.</summary>
    public required DateTimeOffset? PreviousRun { get; init; }

    public static async Task<S3ListedVersion[]> ListAsync(IBucket bucket, string key, CancellationToken cancellationToken) =>
        KeyPair.OldestFirst(await bucket.ListAsync(key, isFewWanted: true, cancellationToken)
            .TakeWhile(version => version.Key == key).ToArrayAsync(cancellationToken));

    /// <param name="pair">The key.</param>
    /// <param name="changes">What the log says of it.</param>
    /// <param name="mayAnyBeAmended">The changes do not tell everything, so the headers of all versions are read.</param>
    /// <param name="cancellationToken">Ends the work.</param>
    /// <returns>The new history, and whether it has all that the bucket has.</returns>
    public async Task<(SavedVersion[] Versions, bool IsWhole)> UpdateAsync(
        KeyPair pair, IReadOnlyList<ChangeReport> changes, bool mayAnyBeAmended, CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            (SavedVersion[] versions, bool isStale, string? problem) =
                await TryUpdateAsync(pair, changes, mayAnyBeAmended, attempt == MostAttempts, cancellationToken);
            if (!isStale || attempt == MostAttempts)
            {
                problem ??= isStale ? Replaced : null;
                if (problem is not null)
                {
                    progress.Fail(pair.Key, problem);
                }

                return (versions, problem is null);
            }

            pair = new KeyPair(pair.Key, versions, await ListAsync(bucket, pair.Key, cancellationToken));
        }
    }

    private async Task<(SavedVersion[] Versions, bool IsStale, string? Problem)> TryUpdateAsync(
        KeyPair pair, IReadOnlyList<ChangeReport> changes, bool mayAnyBeAmended, bool isLast, CancellationToken cancellationToken)
    {
        ILookup<(string Kind, string Id), DateTimeOffset> times = IndexChanges(pair, changes);
        Dictionary<string, SavedVersion> live = pair.Saved.Where(saved => saved.Until is null).ToDictionary(saved => saved.Id);
        List<SavedVersion> next = [.. pair.Saved.Where(saved => saved.Until is not null)];
        (bool isStale, string? problem) = (false, null);
        foreach (S3ListedVersion listed in pair.Listed)
        {
            live.Remove(listed.Id, out SavedVersion? old);
            bool isKnown = old is not null && KeyPair.FactsOf(old).IsSameWrite(KeyPair.FactsOf(listed));
            SavedVersion? saved = old;
            try
            {
                if (!isKnown || old!.Problem is not null)
                {
                    saved = await SaveAsync(listed, isKnown ? old!.From : FindArrival(pair, listed, times), cancellationToken);
                }
                else if (!listed.IsDeleteMarker && (mayAnyBeAmended || times.Contains(("put", listed.Id))))
                {
                    DateTimeOffset time = times[("put", listed.Id)].DefaultIfEmpty(start).Max();
                    saved = await bucket.ReadAsync(listed, takeBlock: null, cancellationToken) is not { } headers ? null
                        : old.HasHeaders(headers) ? old
                        : old with { Headers = headers, From = time > old.From ? time : old.From };
                }
            }
            catch (RefusedException refused)
            {
                problem = refused.Message;
                saved = isKnown ? old : Describe(listed, FindArrival(pair, listed, times)) with { Problem = problem };
            }

            isStale |= saved is null;
            saved ??= old ?? (isLast ? Describe(listed, FindArrival(pair, listed, times)) with { Problem = Replaced } : null);
            if (old is not null && !ReferenceEquals(old, saved) && (!isKnown || old.Problem is null))
            {
                next.Add(old with { Until = saved!.From });
            }

            next.AddRange(saved is null ? [] : [saved]);
        }

        next.AddRange(live.Values.Select(gone => gone with { Until = start, IsUntilEstimated = true }));
        return (VersionOrder.Sort(next.Select(version => DateRemoval(version, next, times)), pair), isStale, problem);
    }

    /// <summary>Returns since when the bucket has had a version that is new to the backup.</summary>
    /// <remarks>
    /// That is its date, unless it has come back or replaced a later one, as after a restore of the store. Its date would then
    /// end the later version before that began. Nor does a date count that is older than a run which did not see the version, as
    /// after a migration, or a date in the future, which would keep the version out of every run.
    /// </remarks>
    private DateTimeOffset FindArrival(KeyPair pair, S3ListedVersion listed, ILookup<(string Kind, string Id), DateTimeOffset> times)
    {
        if (DatesByRun || (listed.ModifiedAt > start + ClockTolerance && listed.ModifiedAt > DateTimeOffset.UtcNow + ClockTolerance))
        {
            return start;
        }

        VersionFacts facts = KeyPair.FactsOf(listed);
        DateTimeOffset? passed = pair.Saved
            .Where(saved => saved.Id == listed.Id && saved.From <= start && (facts.HasSameDate(KeyPair.FactsOf(saved))
                ? saved.Until is not null && facts.IsSameWrite(KeyPair.FactsOf(saved))
                : saved.Modified > listed.ModifiedAt))
            .Max(saved => (DateTimeOffset?)(saved.Until ?? saved.From));
        if (passed is not null)
        {
            return times[("put", listed.Id)].Where(time => time > passed).DefaultIfEmpty(start).Max();
        }

        return PreviousRun is { } previous && listed.ModifiedAt <= previous && previous < start
            ? times[(listed.IsDeleteMarker ? "delete-marker" : "put", listed.Id)].Where(time => time >= listed.ModifiedAt)
                .DefaultIfEmpty(previous.AddMilliseconds(1)).Min()
            : listed.ModifiedAt;
    }

    /// <summary>The times of the changes, by their kind and by the version id that S3 shows.</summary>
    /// <remarks>Release 0.4.0 reports a migrated version by an internal ID, which ends with the last 16 digits of its UUID.</remarks>
    private ILookup<(string Kind, string Id), DateTimeOffset> IndexChanges(KeyPair pair, IReadOnlyList<ChangeReport> changes)
    {
        const int SharedDigits = 16;
        Dictionary<string, string> uuids = [];
        foreach (string id in pair.Listed.Select(listed => listed.Id).Concat(pair.Saved.Select(saved => saved.Id)))
        {
            if (Guid.TryParseExact(id, "D", out Guid uuid))
            {
                uuids[uuid.ToString("N")[^SharedDigits..]] = id;
            }
        }

        return changes.ToLookup(change => (change.Kind, Translate(change.Version)), TimeOf);

        // After a clock was ahead, the log reports the time at which it is read, and that is after the start of every run.
        DateTimeOffset TimeOf(ChangeReport change) =>
            change.Time > start && change.Ballot.Length == 2 * Ballot.Size
            && Ballot.Read(Convert.FromHexString(change.Ballot)).Time > change.Time
                ? start
                : change.Time;

        string Translate(string version) =>
            version.Length > SharedDigits ? uuids.GetValueOrDefault(version[^SharedDigits..], version) : version;
    }

    /// <summary>Moves the end of a version to the removal that the log tells of, which may come a run later than the listing.</summary>
    private static SavedVersion DateRemoval(
        SavedVersion version, List<SavedVersion> all, ILookup<(string Kind, string Id), DateTimeOffset> times)
    {
        if (version.Until is null || !times.Contains(("remove", version.Id)))
        {
            return version;
        }

        // All objects of an unversioned key have the same ID, so a removal may belong to a later one, which no run need have seen.
        DateTimeOffset? limit = version.IsUntilEstimated
            ? all.Where(later => later.Id == version.Id && later.From > version.From).Select(later => later.From)
                .Concat(times[("put", version.Id)].Concat(times[("delete-marker", version.Id)]).Where(time => time > version.Until))
                .Min(time => (DateTimeOffset?)time)
            : version.Until;
        DateTimeOffset? removal =
            times[("remove", version.Id)].Where(time => time > version.From && !(time > limit)).Min(time => (DateTimeOffset?)time);
        return removal is null ? version : version with { Until = removal, IsUntilEstimated = false };
    }

    private static SavedVersion Describe(S3ListedVersion listed, DateTimeOffset from) =>
        new(listed.Id, listed.ModifiedAt, listed.IsDeleteMarker, listed.Size, listed.ETag, from, [], []);

    private async Task<SavedVersion?> SaveAsync(S3ListedVersion listed, DateTimeOffset from, CancellationToken cancellationToken)
    {
        List<BlockAddress> blocks = [];
        Dictionary<string, string>? headers = listed.IsDeleteMarker ? [] : await bucket.ReadAsync(listed, TakeAsync, cancellationToken);
        if (headers is null)
        {
            return null;
        }

        progress.AddVersion();
        headers.Remove(SavedChecksum.Entry, out string? checksum);
        return Describe(listed, from) with { Headers = headers, Blocks = [.. blocks], Checksum = checksum };

        async Task TakeAsync(ReadOnlyMemory<byte> block)
        {
            blocks.Add(await packs.AddAsync(block, cancellationToken));
            progress.AddBytes(block.Length);
        }
    }
}
