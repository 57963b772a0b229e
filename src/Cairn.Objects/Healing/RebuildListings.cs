using System.Runtime.CompilerServices;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Healing;

/// <summary>Merges the listings of a rebuild's sources and its target, so that each register appears once.</summary>
/// <remarks>
/// Failure: a drive that cannot be listed is left out from then on. Without the target's rows, every value is visited.
/// Concurrency: one listing at a time.
/// </remarks>
internal sealed class RebuildListings
{
    /// <summary>The entries that all drives together list at a time.</summary>
    private const int MaxListedEntries = 16_000;

    /// <summary>The most entries of a drive that are joined into one item, which then takes about 20 MB.</summary>
    private const int MaxRowEntries = 250_000;

    private const int MaxConcurrentListings = 16;

    /// <summary>Listing a row takes about as much processor time as moving this many bytes.</summary>
    private const long RowCostBytes = 4 << 10;

    // The target comes first among equal names, as RegisterComparison requires.
    private readonly Comparer<DriveRows> _order;
    private readonly StoreEngine _engine;
    private readonly DriveHandle _target;
    private readonly DriveHandle[] _drives;
    private readonly PartitionFilter _partitions;
    private readonly RebuildCheckpoint _checkpoint;
    private readonly Lock _gate = new();

    public RebuildListings(
        StoreEngine engine, DriveHandle target, IEnumerable<DriveHandle> sources, RebuildCheckpoint checkpoint)
    {
        Partition[] held = [.. engine.Partitions.Where(partition => partition.PositionOf(target) >= 0)];
        IEnumerable<DriveReplica> sharing =
            held.SelectMany(partition => partition.Drives).SelectMany(replica => replica.Members);
        _engine = engine;
        _target = target;
        _checkpoint = checkpoint;
        _drives = [target, .. sources.Intersect(sharing.Select(member => member.Drive))];
        _partitions = PartitionFilter.Of(held.Select(partition => partition.Index));
        _order = Comparer<DriveRows>.Create((left, right) =>
            left.Current!.Name.Span.SequenceCompareTo(right.Current!.Name.Span) is not 0 and int order
                ? order
                : (left.Drive != target).CompareTo(right.Drive != target));
    }

    /// <summary>The drives that were left out, with the reasons.</summary>
    public Dictionary<DriveHandle, string> Failures { get; } = [];

    /// <summary>The sources that may lack rows, because a page was corrupt or did not vote.</summary>
    public HashSet<DriveHandle> Damaged { get; } = [];

    /// <summary>Returns the registers of one space of one bucket that need a visit, in key order.</summary>
    /// <param name="from">The first register.</param>
    /// <param name="until">The listing ends before this register, or with the space if it is null.</param>
    /// <param name="cancellationToken">Ends the listing.</param>
    /// <exception cref="HealInterruptedException">The target is gone.</exception>
    public async IAsyncEnumerable<RebuildItem> ReadAsync(
        RegisterKey from, RegisterKey? until, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        RegisterComparison comparison = new(_engine);
        PriorityQueue<DriveRows, DriveRows> queue = new(_order);
        List<DriveRows> moved = await OpenAsync(from, cancellationToken);
        while (true)
        {
            foreach (DriveRows rows in moved.Where(rows => rows.Current is not null))
            {
                queue.Enqueue(rows, rows);
            }

            moved.Clear();
            if (queue.Count == 0)
            {
                yield break;
            }

            RegisterKey key = RegisterKey.Of(from.Space, from.Bucket, queue.Peek().Current!.Name.Span);
            if (key >= until)
            {
                yield break;
            }

            while (queue.Count > 0 && IsAt(queue.Peek(), key))
            {
                moved.Add(queue.Dequeue());
                await AddAsync(comparison, moved[^1], key);
            }

            if (comparison.Take(key) is { } item && _engine.PartitionOf(key).PositionOf(_target) >= 0)
            {
                yield return item with { IsCut = moved.Exists(rows => IsAt(rows, key)) };
            }
        }
    }

    private static bool IsAt(DriveRows rows, RegisterKey key) =>
        rows.Current is { } row && row.Name.Span.SequenceEqual(key.Name.Span);

    // Drives list the newest versions first, but the oldest must arrive first. So the rows of a register are joined.
    private async ValueTask AddAsync(RegisterComparison comparison, DriveRows rows, RegisterKey key)
    {
        int entries = 0;
        while (entries < MaxRowEntries && IsAt(rows, key))
        {
            ListRow row = rows.Current!;
            entries += row.Entries.Count;
            if (rows.Drive == _target)
            {
                bool isOpened = RebuildWalk.IsBefore(key, _checkpoint.Position);
                comparison.AddTarget(key, row, isOpened ? null : _checkpoint.Inherited);
            }
            else
            {
                comparison.AddSource(key, row);
            }

            await rows.MoveAsync();
        }
    }

    private async ValueTask<List<DriveRows>> OpenAsync(RegisterKey from, CancellationToken cancellationToken)
    {
        ListRequest first = new()
        {
            Space = from.Space,
            Bucket = from.Bucket,
            From = from.Name,
            Partitions = _partitions,
            AllVersions = true,
            Limit = Math.Clamp(MaxListedEntries / _drives.Length, 16, 1000),
        };
        List<DriveRows> opened = [.. _drives.Except(Failures.Keys).Select(drive =>
            new DriveRows(drive, first, (listed, request) => ListAsync(listed, request, cancellationToken)))];
        foreach (DriveRows[] some in opened.Chunk(MaxConcurrentListings))
        {
            await Task.WhenAll(some.Select(rows => rows.MoveAsync().AsTask()));
        }

        return opened;
    }

    private async ValueTask<ListReply?> ListAsync(
        DriveHandle drive, ListRequest request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_target.State is DriveState.Offline or DriveState.Poisoned)
        {
            throw new HealInterruptedException($"drive {_target.Id} does not accept writes");
        }

        using BackgroundScope scope = _engine.Pace.Begin(BackgroundKind.Repair);
        DriveResult<ListReply> reply = await drive.ListAsync(request, _engine.EveryEpoch);
        await _engine.Pace.RestAsync(reply.IsOk ? reply.Value.Rows.Count * RowCostBytes : 0, cancellationToken);
        lock (_gate)
        {
            if (drive != _target && reply is { Fault: DriveFault.Corrupt } or { IsOk: true, Value.IsVoting: false })
            {
                Damaged.Add(drive);
            }

            if (!reply.IsOk)
            {
                Failures[drive] = $"drive {drive.Id} cannot be listed: {reply.Fault}";
            }
            else if (drive != _target && drive.State == DriveState.Recovering)
            {
                Failures[drive] = $"drive {drive.Id} must be rebuilt too";
            }

            return Failures.ContainsKey(drive) ? null : reply.Value;
        }
    }
}
