using System.Runtime.CompilerServices;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>Goes over everything that one drive holds, space by space and bucket by bucket, a page at a time.</summary>
/// <remarks>
/// The buckets come from the quorum, since no single drive need know them all; those that were removed, on demand, from the
/// orders that closed them. What is written behind the walk's back reaches its drives by itself, or is in their journals.
/// </remarks>
internal sealed class RegisterWalk(StoreEngine engine)
{
    private const int PageSize = 1000;

    /// <summary>The most entries that are joined into one row. Without their values, they take about 40 MB.</summary>
    private const int MaxRowEntries = 250_000;

    private readonly BucketWalk _buckets = new(engine);

    /// <summary>Goes over removed buckets too: a drive that missed their end still holds something of them.</summary>
    public bool AreRemovedIncluded { get; init; }

    /// <summary>Every entry keeps its value. The entries of a key with many versions are then spread over several pages.</summary>
    public bool AreValuesKept { get; init; }

    /// <summary>Pages of rows with all their entries, tombstones included. An entry may lack its value, unless values are kept.</summary>
    /// <param name="source">The drive.</param>
    /// <param name="wanted">Partitions of interest: the drive leaves out most rows of others, but not all.</param>
    /// <param name="cancellationToken">Ends the walk.</param>
    /// <exception cref="HealInterruptedException">
    /// The drive, or the quorum for the buckets, does not answer; or, at the end, a bucket's ID cannot be read.
    /// </exception>
    public async IAsyncEnumerable<WalkPage> ReadAsync(
        DriveHandle source, PartitionFilter wanted, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ListRequest AllIn(RegisterSpaceModel space, BucketId bucket) =>
            new() { Space = space.Space, Bucket = bucket, Partitions = wanted, AllVersions = true, Limit = PageSize };

        foreach (RegisterSpaceModel space in RegisterSpaces.WithoutBucket)
        {
            await foreach (WalkPage page in ReadAsync(source, AllIn(space, default), cancellationToken))
            {
                yield return page;
            }
        }

        IReadOnlyList<BucketEntry> entries = await _buckets.TryListAsync(cancellationToken)
            ?? throw new HealInterruptedException("too few drives responded to list the buckets");
        Dictionary<BucketId, string> buckets = entries.Where(entry => entry.Id is not null)
            .ToDictionary(entry => entry.Id!.Value, entry => entry.Name);
        foreach (BucketId bucket in AreRemovedIncluded ? buckets.Keys.Union(await ListClosedAsync()) : buckets.Keys)
        {
            foreach (RegisterSpaceModel space in RegisterSpaces.OfBuckets)
            {
                await foreach (WalkPage page in ReadAsync(source, AllIn(space, bucket), cancellationToken))
                {
                    yield return page with { BucketName = buckets.GetValueOrDefault(bucket, "") };
                }
            }
        }

        // Last, so that all others come first: nobody can tell what such a bucket holds, so the walk is not complete.
        if (entries.FirstOrDefault(entry => entry.Id is null) is { Problem: { } problem, Name: var name })
        {
            throw new HealInterruptedException($"bucket {name} cannot be read: {problem.Message}");
        }
    }

    private async IAsyncEnumerable<WalkPage> ReadAsync(
        DriveHandle source, ListRequest next, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        bool isEnd = false;
        while (!isEnd)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ListReply reply = await ListAsync(source, next);
            IReadOnlyList<ListRow> rows = reply.Rows;
            isEnd = reply.IsEnd || rows.Count == 0;
            if (!AreValuesKept && rows is [.., { IsCut: true, Entries.Count: > 0 } cut])
            {
                rows = [.. rows.SkipLast(1), await JoinAsync(source, next, cut, cancellationToken)];
            }

            if (rows.Count > 0)
            {
                yield return new WalkPage(next.Space, next.Bucket, rows);
                next = After(next, rows[^1]);
            }
        }
    }

    // Drives list the newest versions first, but a drive that has accepted those refuses the lower ballots of the older
    // ones. Each of them would have to be written again on every drive, so the caller gets all entries in one row.
    private async ValueTask<ListRow> JoinAsync(
        DriveHandle source, ListRequest request, ListRow cut, CancellationToken cancellationToken)
    {
        List<RegisterEntry> entries = [.. cut.Entries];
        bool isCut = true;
        while (isCut && entries.Count < MaxRowEntries)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ListReply reply = await ListAsync(
                source, request with { Prefix = cut.Name, From = cut.Name, OlderThan = entries[^1].Birth });
            if (reply.Rows is not [var older, ..] || !older.Name.Span.SequenceEqual(cut.Name.Span))
            {
                return cut with { Entries = entries, IsCut = false };
            }

            entries.AddRange(older.Entries.Select(entry => entry with { Body = default, Data = [] }));
            isCut = older.IsCut;
        }

        return cut with { Entries = entries, IsCut = isCut };
    }

    private async ValueTask<ListReply> ListAsync(DriveHandle source, ListRequest request)
    {
        DriveResult<ListReply> reply = await source.ListAsync(request, engine.EveryEpoch);
        return reply.IsOk
            ? reply.Value
            : throw new HealInterruptedException($"drive {source.Id} cannot be listed: {reply.Fault}");
    }

    // Before a bucket goes it is closed on a write quorum of each partition's drives, and there it stays closed for ever.
    private async ValueTask<IEnumerable<BucketId>> ListClosedAsync()
    {
        IReadOnlyList<DriveHandle> drives = engine.Drives;
        DriveResult<Dictionary<BucketId, BucketGate>>[] told =
            await Task.WhenAll(drives.Select(drive => BucketGateCopy.ListAsync(drive).AsTask()));
        HashSet<DriveHandle> heard = [.. drives.Where((_, number) => told[number].IsOk)];
        return engine.Partitions.Any(partition =>
            partition.Quorums.CanRead(partition.Find(replica => heard.Contains(replica.Members[0].Drive))))
            ? told.Where(gates => gates.IsOk).SelectMany(gates => gates.Value.Values)
                .Where(gate => gate.IsClosed).Select(gate => gate.Bucket)
            : throw new HealInterruptedException("too few drives reported which buckets were removed");
    }

    /// <summary>Returns the request for the page that follows a row in a listing of all versions.</summary>
    public static ListRequest After(ListRequest request, ListRow last) => request with
    {
        From = last.IsCut ? last.Name : RegisterNames.After(last.Name.Span),
        OlderThan = last.IsCut && last.Entries.Count > 0 ? last.Entries[^1].Birth : null,
    };
}
