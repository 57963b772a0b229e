using Cairn.Drives;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Healing;

/// <summary>Finds the registers of a lost range in which a drive differs from the other drives.</summary>
/// <remarks>
/// Each step lists one page on every drive, and compares the keys up to the end of the shortest page. A drive ends its
/// page where its own lost ranges begin and end, so the step knows exactly which drives vote on these keys.
/// The drives are listed directly, because a listing by quorum may itself depend on this restore.
/// </remarks>
internal sealed class RangeComparison(
    StoreEngine engine, DriveHandle target, LostRange range, IReadOnlySet<DriveHandle> outdated, RangeAttempt attempt)
{
    private const int PageSize = 256;

    private readonly Partition[] _partitions = [.. engine.Partitions.Where(partition => partition.PositionOf(target) >= 0)];

    /// <param name="restoreAsync">Restores some registers, and returns whether it succeeded for all of them.</param>
    /// <param name="stopping">Ends the comparison.</param>
    /// <returns>Whether the drive holds what it should in the whole range.</returns>
    public async ValueTask<bool> TryRunAsync(Func<IReadOnlyList<RegisterKey>, ValueTask<bool>> restoreAsync, CancellationToken stopping)
    {
        (SortedSet<ulong> buckets, bool isRestored) = await FindBucketsAsync(stopping);
        IEnumerable<RegisterKey> prefixes = RegisterSpaces.All.SelectMany(space => space.IsOfBucket
            ? buckets.Select(bucket => RegisterKey.Of(space.Space, new BucketId(bucket), []))
            : [RegisterKey.Of(space.Space, default, [])]);
        foreach (RegisterKey prefix in prefixes.Where(prefix => range.Overlaps(prefix)))
        {
            RegisterKey? from = range.First.Span.StartsWith(prefix.Encoded.Span) ? RegisterKey.FromEncoded(range.First.ToArray()) : prefix;
            while (from is { } first && range.Covers(first))
            {
                RangeSources sources = await RangeSources.ReadAsync(engine, outdated);
                (Dictionary<DriveHandle, ListReply> pages, RegisterKey? end) = await ListAsync(first, stopping);
                if (!pages.ContainsKey(target))
                {
                    return false;
                }

                isRestored &= await HasWitnessesAsync(
                    sources, pages, prefix.Space, key => key >= first && range.Covers(key) && !(key >= end));
                isRestored &= await restoreAsync(FindDifferent(pages, prefix, end));
                from = end;
            }
        }

        return isRestored;
    }

    // A record on any drive is enough, because comparing a bucket that has been deleted does no harm.
    private async ValueTask<(SortedSet<ulong> Buckets, bool AreAll)> FindBucketsAsync(CancellationToken stopping)
    {
        ReadOnlyMemory<byte> first = range.First;
        if (first.Span.CommonPrefixLength(range.Keys.Upper.Span) >= RegisterKey.HeaderSize)
        {
            return ([RegisterKey.FromEncoded(first.ToArray()).Bucket.Value], true);
        }

        SortedSet<ulong> buckets = [];
        bool areAll = true;
        RegisterKey? from = RegisterKey.Of(RegisterSpace.Buckets, default, []);
        while (from is { } next)
        {
            (Dictionary<DriveHandle, ListReply> pages, from) = await ListAsync(next, stopping);
            areAll &= engine.Partitions.All(partition =>
                partition.Quorums.CanRead(partition.Find(replica => pages.GetValueOrDefault(replica.Members[0].Drive)?.IsVoting == true))
                || partition.Drives.Select(replica => replica.Members[0].Drive)
                    .All(drive => pages.ContainsKey(drive) || outdated.Contains(drive)));
            buckets.UnionWith(pages.Values.SelectMany(page => page.Rows).SelectMany(row => row.Entries)
                .Where(entry => !entry.IsRemoved)
                .Select(entry => BucketRecordCodec.FindId(entry.Body.Span)?.Value)
                .OfType<ulong>());
        }

        return (buckets, areAll);
    }

    /// <returns>The pages of the drives that responded, and the first key that not all of them cover, or null at the end.</returns>
    private async ValueTask<(Dictionary<DriveHandle, ListReply> Pages, RegisterKey? End)> ListAsync(
        RegisterKey from, CancellationToken stopping)
    {
        stopping.ThrowIfCancellationRequested();
        using BackgroundScope scope = engine.Pace.Begin(BackgroundKind.Repair);
        ListRequest request = new() { Space = from.Space, Bucket = from.Bucket, From = from.Name, AllVersions = true, Limit = PageSize };
        DriveHandle[] drives = [.. engine.Drives];
        DriveResult<ListReply>[] replies = await Task.WhenAll(drives.Select(drive => drive.ListAsync(request, engine.EveryEpoch).AsTask()));
        Dictionary<DriveHandle, ListReply> pages = drives.Zip(replies)
            .Where(listed => listed.Second is { IsOk: true, Value: { IsEnd: true } or { Rows.Count: > 0 } })
            .ToDictionary(listed => listed.First, listed => listed.Second.Value);
        RegisterKey? end = pages.Values.Where(page => !page.IsEnd)
            .Min(page => (RegisterKey?)RegisterKey.Of(from.Space, from.Bucket, RegisterNames.After(page.Rows[^1].Name.Span)));
        return (pages, end);
    }

    private async ValueTask<bool> HasWitnessesAsync(
        RangeSources sources, Dictionary<DriveHandle, ListReply> pages, RegisterSpace space, Func<RegisterKey, bool> isInStretch)
    {
        RangeWitnesses witnesses = new(target, sources, pages.ToDictionary(page => page.Key, page => page.Value.IsVoting), isInStretch);
        foreach (Partition partition in _partitions)
        {
            if (witnesses.HasQuorum(partition) || await witnesses.FindEvidenceAsync(partition) is { IsComplete: true })
            {
                continue;
            }

            if (!(witnesses.AreKeysNamed(partition, space) && witnesses.AreLossesDistinct(partition))
                && !(witnesses.AllowsGuess(partition, space) && await attempt.TryGuessAsync()))
            {
                attempt.NoteNoWitness();
                return false;
            }
        }

        return true;
    }

    private List<RegisterKey> FindDifferent(Dictionary<DriveHandle, ListReply> pages, RegisterKey prefix, RegisterKey? end)
    {
        List<RegisterKey> different = [];
        foreach (IGrouping<RegisterKey, (DriveHandle Drive, ListRow Row)> register in pages
            .SelectMany(page => page.Value.Rows.Select(row => (Drive: page.Key, Row: row)))
            .GroupBy(listed => RegisterKey.Of(prefix.Space, prefix.Bucket, listed.Row.Name.Span))
            .Where(register => range.Covers(register.Key) && !(register.Key >= end)))
        {
            Partition partition = engine.PartitionOf(register.Key);
            ListRow? own = register.FirstOrDefault(listed => listed.Drive == target).Row;
            bool isSame = own is not null && partition.Drives.SelectMany(replica => replica.Members)
                .Where(member => pages.ContainsKey(member.Drive))
                .All(member => IsSame(own, register.FirstOrDefault(listed => listed.Drive == member.Drive).Row));
            if (!isSame && partition.PositionOf(target) >= 0)
            {
                different.Add(register.Key);
            }
        }

        return different;
    }

    // The rest of a truncated row is unknown.
    private static bool IsSame(ListRow own, ListRow? other) =>
        other is { IsCut: false }
        && own.Entries.Select(entry => (entry.Slot, entry.Ballot)).SequenceEqual(other.Entries.Select(entry => (entry.Slot, entry.Ballot)));
}
