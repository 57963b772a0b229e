using System.Runtime.CompilerServices;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Rebalance;

/// <summary>Merges the listings of the drives of some partitions, and finds the slots that need work.</summary>
/// <remarks>
/// Purpose: each entry is listed once, and a slot that is in order costs no further call.
/// Invariants: within a bucket, the scan lists the parts, then the uploads, and then the objects, and it lists none of
/// them before the caller has processed the previous ones. Data moves in the same direction when an upload is
/// completed, so it cannot slip behind the scan.
/// </remarks>
/// <param name="engine">The store.</param>
/// <param name="partitions">The partitions, by their numbers. None of their positions may be moving.</param>
/// <param name="isOutdated">Whether an entry has data of an old erasure code.</param>
/// <param name="needsWork">Selects the slots to return.</param>
internal sealed class PartitionScan(
    StoreEngine engine,
    IReadOnlyDictionary<int, Partition> partitions,
    Func<RegisterKey, RegisterEntry, bool> isOutdated,
    Func<ScannedSlot, bool> needsWork)
{
    /// <summary>The entries that all cursors hold together. With typical records, they take about 10 MB.</summary>
    private const int MaxBufferedEntries = 16_000;

    /// <summary>With shorter pages, the calls would cost more than the entries.</summary>
    private const int MinListLimit = 100;

    /// <summary>The number of slots after which a page ends, so that every worker gets many of them.</summary>
    private const int PageSlots = 1000;

    /// <summary>
    /// A register stays in one page up to this many slots (20 MB), so that they can be copied in ballot order.
    /// </summary>
    private const int MaxRegisterSlots = 250_000;

    private readonly PartitionFilter _filter = PartitionFilter.Of(partitions.Keys);

    /// <summary>The drives to list. By default, these are all positions that the layout's quorums count.</summary>
    public IReadOnlyList<DriveHandle> Drives { get; init; } =
    [
        .. partitions.Values.SelectMany(partition => partition.Drives.Take(partition.Quorums.Counted.Count))
            .Select(replica => replica.Members[0].Drive).Distinct(),
    ];

    /// <summary>If set, no other space is listed.</summary>
    public RegisterSpace? OnlySpace { get; init; }

    /// <summary>If set, damaged rows and buckets whose ID is unknown are omitted, and do not interrupt the scan.</summary>
    public bool SkipsDamage { get; init; }

    /// <summary>Returns pages of registers. A page never spans two spaces.</summary>
    /// <exception cref="HealInterruptedException">
    /// A drive or the list of buckets cannot be read, so the scan is incomplete.
    /// </exception>
    public async IAsyncEnumerable<List<ScannedRegister>> ReadAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        IReadOnlyList<BucketEntry> buckets = await new BucketWalk(engine).TryListAsync(cancellationToken)
            ?? throw new HealInterruptedException("too few drives responded to list the buckets");
        IEnumerable<(RegisterSpaceModel Space, BucketId Bucket)> ofBuckets =
            from bucket in buckets
            where bucket.Id is not null
            from space in RegisterSpaces.OfBuckets.OrderBy(space => TurnOf(space.Space))
            select (space, bucket.Id!.Value);
        foreach ((RegisterSpaceModel space, BucketId bucket) in
            RegisterSpaces.WithoutBucket.Select(space => (space, default(BucketId))).Concat(ofBuckets))
        {
            if (OnlySpace is { } only && space.Space != only)
            {
                continue;
            }

            await foreach (List<ScannedRegister> page in ReadAsync(space.Space, bucket, cancellationToken))
            {
                yield return page;
            }
        }

        if (!SkipsDamage && buckets.FirstOrDefault(bucket => bucket.Id is null) is { Problem: { } problem, Name: var name })
        {
            throw new HealInterruptedException($"bucket {name} cannot be read: {problem.Message}");
        }
    }

    private static int TurnOf(RegisterSpace space) => space switch
    {
        RegisterSpace.Parts => 0,
        RegisterSpace.Uploads => 1,
        _ => 2,
    };

    private async IAsyncEnumerable<List<ScannedRegister>> ReadAsync(
        RegisterSpace space, BucketId bucket, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ListRequest request = new()
        {
            Space = space,
            Bucket = bucket,
            Partitions = _filter,
            AllVersions = true,
            Limit = Math.Clamp(MaxBufferedEntries / Drives.Count, MinListLimit, PageSlots),
        };
        ScanCursor[] cursors =
            [.. Drives.Select(drive => new ScanCursor(drive, request, engine.EveryEpoch) { SkipsDamage = SkipsDamage })];
        List<ScannedRegister> page = [];
        int slots = 0;
        while (await FindFirstAsync(cursors, cancellationToken) is { } first)
        {
            RegisterKey key = RegisterKey.Of(space, bucket, first.Current.Name.Span);
            if (slots >= PageSlots && (page[^1].Key != key || slots >= MaxRegisterSlots))
            {
                yield return page;
                page = [];
                slots = 0;
            }

            foreach (ScannedSlot slot in TakeSlots(cursors, first, key).Where(needsWork))
            {
                if (page.Count == 0 || page[^1].Key != key)
                {
                    page.Add(new ScannedRegister(key, []));
                }

                page[^1].Slots.Add(slot);
                slots++;
            }
        }

        if (page.Count > 0)
        {
            yield return page;
        }
    }

    /// <summary>Returns the cursor whose entry comes first, or null at the end.</summary>
    private static async ValueTask<ScanCursor?> FindFirstAsync(
        ScanCursor[] cursors, CancellationToken cancellationToken)
    {
        if (cursors.Any(static cursor => cursor.NeedsPage))
        {
            await Task.WhenAll(cursors.Select(cursor => cursor.FillAsync(cancellationToken)));
        }

        ScanCursor? first = null;
        foreach (ScanCursor cursor in cursors)
        {
            if (cursor.HasEntry && (first is null || ScanCursor.Compare(cursor.Current, first.Current) < 0))
            {
                first = cursor;
            }
        }

        return first;
    }

    /// <summary>Takes all entries with the name and the birth of the first one. A page never ends among them.</summary>
    private IEnumerable<ScannedSlot> TakeSlots(ScanCursor[] cursors, ScanCursor first, RegisterKey key)
    {
        (ReadOnlyMemory<byte>, RegisterEntry) head = first.Current;
        Partition? partition = partitions.GetValueOrDefault(StoreLayout.PartitionOf(key));
        List<RegisterEntry> entries = [];
        foreach (ScanCursor cursor in cursors)
        {
            while (cursor.HasEntry && ScanCursor.Compare(cursor.Current, head) == 0)
            {
                RegisterEntry entry = cursor.Take();
                if (partition is not null && partition.PositionOf(cursor.Drive) >= 0)
                {
                    entries.Add(entry);
                }
            }
        }

        return entries.GroupBy(entry => entry.Slot).Select(slot => Summarize(key, slot, partition!.Width));
    }

    // A drive holds at most one entry of a slot under each ballot, so counting the entries counts the positions.
    private ScannedSlot Summarize(RegisterKey key, IEnumerable<RegisterEntry> entries, int width)
    {
        RegisterEntry highest = entries.MaxBy(entry => entry.Ballot)!;
        return new ScannedSlot(
            highest.Slot,
            highest.Ballot,
            highest.IsRemoved,
            entries.DistinctBy(entry => entry.Ballot).Any(entry => isOutdated(key, entry)),
            entries.Count(entry => entry.IsCommitted && entry.Ballot == highest.Ballot) == width);
    }
}
