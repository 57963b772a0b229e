using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Inventory;
using Cairn.Primitives.Jobs;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Inventory;

/// <summary>Commits batches to the inventory and the journal of one bucket, and maintains their files.</summary>
/// <remarks>
/// Concurrency: one caller. Writers on several nodes may work on the same bucket; the conditional put of the root decides.
/// Failure: files that were not committed stay until a sweep. A sweep lists the files, commits a new epoch, and then deletes the listed
/// files that the root does not name. No writer can commit those files afterwards, however long it has stalled.
/// </remarks>
public sealed class InventoryWriter
{
    private static readonly TimeSpan SweepPeriod = TimeSpan.FromHours(1);

    private readonly TableEnvironment _parts;
    private readonly InventoryFiles _files;
    private readonly string _id;
    private readonly BackgroundMerge _flush;
    private readonly BackgroundMerge _compaction;
    private long? _swept;

    internal InventoryWriter(TableEnvironment parts, ISqlEngine engine, InventoryFiles files, BackgroundWork background, string id)
    {
        (_parts, _files, _id) = (parts, files, id);
        _flush = new BackgroundMerge(parts, engine, files, background, id);
        _compaction = new BackgroundMerge(parts, engine, files, background, id);
    }

    /// <summary>A finished merge waits for the next commit.</summary>
    public bool HasResult => _flush.HasResult || _compaction.HasResult;

    /// <summary>Why merges are failing; null if they work.</summary>
    public string? Error => _flush.Error ?? _compaction.Error;

    /// <summary>The root as this writer has left it; null before its first batch.</summary>
    public InventoryRoot? LastRoot { get; private set; }

    /// <summary>Begins a batch that brings the tables in line with their configuration, and repairs them after a restore.</summary>
    /// <param name="root">The stored root.</param>
    /// <param name="model">The configuration, which was read after the root.</param>
    /// <param name="confirmed">The position before which the change log may have dropped its segments.</param>
    /// <param name="isStarted">A root has been stored before.</param>
    /// <param name="cancellationToken">Nothing is changed.</param>
    public async Task<InventoryBatch> BeginAsync(
        InventoryRoot root, InventoryModel model, long confirmed, bool isStarted, CancellationToken cancellationToken)
    {
        InventoryBatch batch = new(root);
        InventoryRoot next = root;

        // A restored store has a new change log, and a restored tables bucket may be behind the log. Either backup may
        // lack files that were merged while it was taken.
        bool hasGap = root.Since != model.Since || (root.IsPositionConfirmed && root.Position < confirmed);
        HashSet<string>? present = hasGap || !root.IsSameAs(LastRoot) ? await _files.ListAsync(_id, cancellationToken) : null;
        hasGap |= present?.IsSupersetOf(root.Keys) == false;
        if (hasGap || root.InventoryId != model.InventoryId)
        {
            next = next with { InventoryId = model.InventoryId, Inventory = [], Backfill = model.InventoryId is null ? null : "" };
        }

        if (hasGap)
        {
            RowRun[] journal = [.. root.Journal.Where(run => run.Files.All(file => present!.Contains(file.Key)))];
            next = next with { Since = model.Since, Position = root.Since == model.Since ? root.Position : 0, Journal = journal };
            if (isStarted || root.Version > 0)
            {
                DateTimeOffset now = _parts.Time.GetUtcNow();
                string sequence = Ballot.At(now).ToString();
                batch.AddRecord(
                    new() { Timestamp = TimeText.ToMicroseconds(now), SequenceNumber = sequence, RecordType = InventoryRow.Gap });
            }
        }

        batch.Next = await _compaction.CollectAsync(await _flush.CollectAsync(next));
        batch.Position = next.Position;
        return batch;
    }

    /// <summary>Commits a batch unless it changes nothing, and starts the merges that are due.</summary>
    /// <returns>False if another writer has committed since the root was read.</returns>
    public async Task<bool> TryCommitAsync(InventoryBatch batch, int? expiryDays, CancellationToken cancellationToken)
    {
        bool isSweepDue =
            _flush.IsIdle && _compaction.IsIdle && (_swept is not { } swept || _parts.Time.GetElapsedTime(swept) > SweepPeriod);
        string[] orphans = isSweepDue ? [.. (await _files.ListAsync(_id, cancellationToken)).Except(batch.Next.Keys)] : [];
        InventoryRoot? root = orphans.Length > 0 ? batch.Next with { Epoch = batch.Next.Epoch + 1 } : batch.Next;
        if (root.Expired > TimeText.ToMicroseconds(_parts.Time.GetUtcNow()))
        {
            // A cutoff from a clock that was ahead would hide every new record.
            root = root with { Expired = 0 };
        }

        if (root != batch.Stored || batch.Versions.Count + batch.Records.Count > 0)
        {
            root = await _files.TryPutRootAsync(_id, await AppendAsync(root, batch, cancellationToken), cancellationToken);
            if (root is null)
            {
                return false;
            }

            await _parts.Store.DeleteAllAsync(orphans.Union(batch.Stored.Keys.Except(root.Keys)), cancellationToken);
        }

        LastRoot = root;
        _swept = isSweepDue ? _parts.Time.GetTimestamp() : _swept;
        long cutoff = root.ComputeCutoff(expiryDays, _parts.Time.GetExpiryTime());
        _flush.StartIfIdle(MergePlan.PlanFlush(root, cutoff));
        _compaction.StartIfIdle(MergePlan.PlanCompaction(root, cutoff));
        return true;
    }

    private async Task<InventoryRoot> AppendAsync(InventoryRoot root, InventoryBatch batch, CancellationToken cancellationToken)
    {
        long version = root.Version + 1;
        IReadOnlyList<RowRun>[] runs = await Task.WhenAll(
            _files.AppendAsync(_id, root.Inventory, batch.Versions.Values, version, cancellationToken),
            _files.AppendAsync(_id, root.Journal, batch.Records, version, cancellationToken));
        InventoryRow[] rows = [.. batch.Versions.Values, .. batch.Records];
        return root with
        {
            Version = version,
            Position = batch.Position,
            IsPositionConfirmed = true,
            Inventory = runs[0],
            Journal = runs[1],
            HasVersions = root.HasVersions || rows.Any(row => row.Slot.Length > 0 || row.IsDeleteMarker == true),
            HasForeignObjects = root.HasForeignObjects || rows.Any(row => row.IsForeign),
        };
    }
}
