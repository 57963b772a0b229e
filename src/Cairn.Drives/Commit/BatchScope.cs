using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Reading;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Commit;

/// <summary>A view of the index as it will be once the current batch is durable.</summary>
/// <remarks>
/// Purpose: the operations of one batch see each other's changes. Each is therefore evaluated against the state to
/// which it will be applied, and check-and-set needs no lock.
/// Invariants: an operation makes all of its changes or, after <see cref="Rollback"/>, none.
/// Concurrency: only the committer uses it.
/// </remarks>
internal sealed class BatchScope(
    IDriveIndex index, HeadCache cache, DriveStanding standing, ShardFiles files, PendingSlots pending, ChangeNotes notes)
{
    private readonly Dictionary<RegisterKey, RegisterHead?> _heads = [];
    private readonly Dictionary<RegisterKey, RegisterHead?> _changedHeads = [];
    private readonly Dictionary<IndexKey, byte[]?> _rows = [];
    private readonly Dictionary<IndexKey, byte[]?> _preloaded = [];
    private readonly List<ReadOnlyMemory<byte>> _wanted = [];
    private readonly Stack<UndoStep> _undo = new();
    private readonly List<ChangeNote> _notes = [];

    public DriveStanding Standing => standing;

    public ShardFiles Files => files;

    /// <summary>The approximate size of the batch so far, in bytes.</summary>
    public long SizeBytes { get; private set; }

    /// <summary>The shard files that will have no referrer once the batch is durable.</summary>
    public List<DataId> DroppedFiles { get; } = [];

    /// <summary>The sealed shards that get their first referrer in this batch.</summary>
    public List<DataId> NamedFiles { get; } = [];

    public bool IsEmpty => _changedHeads.Count == 0 && _rows.Count == 0 && !notes.Bundles.HasChanges;

    public void Clear()
    {
        _heads.Clear();
        _changedHeads.Clear();
        _rows.Clear();
        _preloaded.Clear();
        _undo.Clear();
        DroppedFiles.Clear();
        NamedFiles.Clear();
        SizeBytes = 0;
        _notes.Clear();
        notes.Bundles.BeginBatch();
    }

    /// <summary>
    /// Reads the rows that the operations will need in one call, which is much faster than separate reads.
    /// </summary>
    public async ValueTask PreloadAsync(IReadOnlyList<DriveOperation> operations)
    {
        _wanted.Clear();
        foreach (DriveOperation operation in operations)
        {
            if (operation.Register is { } key && !_heads.ContainsKey(key) && cache.Find(key) is null)
            {
                _wanted.Add(key.Encoded);
            }
        }

        await PreloadAsync(IndexFamily.Heads);
        _wanted.Clear();
        foreach (DriveOperation operation in operations)
        {
            if (operation.ShardKey is { } key)
            {
                _wanted.Add(key);
            }
        }

        await PreloadAsync(IndexFamily.Shards);
    }

    private async ValueTask PreloadAsync(IndexFamily family)
    {
        if (_wanted.Count < 2)
        {
            return;
        }

        try
        {
            byte[]?[] rows = await index.GetManyAsync(family, _wanted);
            for (int i = 0; i < rows.Length; i++)
            {
                _preloaded[new IndexKey(family, _wanted[i])] = rows[i];
            }
        }
        catch (DriveIoException)
        {
            // Each operation then reads its own row, so the fault reaches the operation that it concerns.
        }
    }

    /// <summary>Marks the state that <see cref="Rollback"/> returns to.</summary>
    public void BeginOperation() => _undo.Clear();

    public void Rollback()
    {
        while (_undo.TryPop(out UndoStep step))
        {
            Undo(step);
        }
    }

    /// <summary>
    /// Returns the register's head, null if it has no row, or a head marked as damaged if its row is unreadable.
    /// </summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public ValueTask<RegisterHead?> ReadHeadAsync(RegisterKey key) =>
        standing.Loss.IsEmpty ? FindHeadAsync(key) : ExamineHeadAsync(key);

    /// <summary>Makes the next read of a head bypass the cache and read its row.</summary>
    public void ForgetCached(RegisterKey key)
    {
        cache.Remove(key);
        _preloaded.Remove(new IndexKey(IndexFamily.Heads, key.Encoded));
    }

    /// <summary>Sets a head, or removes its row.</summary>
    public void PutHead(RegisterKey key, RegisterHead? head)
    {
        bool wasRead = _heads.TryGetValue(key, out RegisterHead? before);
        _undo.Push(UndoStep.OfHead(key, before, wasRead, _changedHeads.ContainsKey(key)));
        _heads[key] = head;
        _changedHeads[key] = head;
        SizeBytes += key.Encoded.Length + 128;
    }

    public ValueTask<byte[]?> GetAsync(IndexFamily family, ReadOnlyMemory<byte> key) =>
        _rows.Count != 0 && _rows.TryGetValue(new IndexKey(family, key), out byte[]? row)
            ? ValueTask.FromResult(row)
            : ReadAsync(family, key);

    /// <summary>Like GetAsync, but returns null for an unreadable row. Use it for rows that can be recreated.</summary>
    public async ValueTask<byte[]?> GetIntactAsync(IndexFamily family, ReadOnlyMemory<byte> key)
    {
        try
        {
            byte[]? row = await GetAsync(family, key);
            return row is not null && RowSeal.IsIntact(family, key.Span, row) ? row : null;
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
        {
            return null;
        }
    }

    public void Put(IndexFamily family, ReadOnlyMemory<byte> key, byte[] row) => Set(family, key, row);

    public void Delete(IndexFamily family, ReadOnlyMemory<byte> key) => Set(family, key, null);

    /// <summary>The newest rows of a register in Versions, newest first.</summary>
    /// <remarks>The search starts at <paramref name="newest"/>, so no row may have a later birth.</remarks>
    public async ValueTask<List<(byte[] Key, byte[] Row)>> ListVersionsAsync(
        RegisterKey register, int limit, Ballot? newest = null)
    {
        ReadOnlyMemory<byte> lower = newest is { } birth ? VersionRow.Key(register, birth) : register.Encoded;
        List<(byte[] Key, byte[] Row)> versions = [];
        foreach ((IndexKey key, byte[]? row) in _rows)
        {
            if (row is not null
                && key.Family == IndexFamily.Versions
                && VersionRow.IsOf(key.Bytes.Span, register.Encoded.Span))
            {
                versions.Add((key.Bytes.ToArray(), row));
            }
        }

        int gathered = versions.Count;
        await index.ScanAsync(() =>
        {
            using IIndexCursor cursor = index.OpenCursor(
                IndexFamily.Versions, lower.Span, VersionRow.UpperBound(register.Encoded.Span));
            while (versions.Count - gathered < limit && cursor.MoveNext())
            {
                byte[] key = cursor.Key.ToArray();
                if (VersionRow.IsOf(key, register.Encoded.Span)
                    && !_rows.ContainsKey(new IndexKey(IndexFamily.Versions, key)))
                {
                    versions.Add((key, cursor.Value.ToArray()));
                }
            }
        });
        versions.Sort((left, right) => left.Key.AsSpan().SequenceCompareTo(right.Key));
        return versions.Count > limit ? versions[..limit] : versions;
    }

    /// <summary>Removes a referrer from the data, and drops the data if that was the last one and it is not retained.</summary>
    public async ValueTask ReleaseAsync(DataId data, ShardReferrer referrer, bool isRetained)
    {
        byte[] key = ShardRow.Key(data);

        // An unreadable row may have other referrers, so leave it to the scrub instead of dropping it on a guess.
        if (await GetIntactAsync(IndexFamily.Shards, key) is not { } row)
        {
            return;
        }

        ShardRow shard = ShardRow.Decode(key, row);
        if (!shard.IsReferredBy(referrer))
        {
            return;
        }

        ShardRow rest = shard.Without(referrer);
        if (rest.Referrers.Count != 0 || isRetained)
        {
            Put(IndexFamily.Shards, key, rest.Encode(key));
            if (rest.Referrers.Count == 0)
            {
                BeginRetention();
            }

            return;
        }

        Drop(key, data, hasFile: !shard.IsInline);
    }

    /// <summary>Makes the drive keep its shards without an entry until the store has found them unneeded.</summary>
    public void BeginRetention()
    {
        standing.Retentions++;
        standing.TryApply(DriveEvent.ShardRetained);

        // An earlier operation may have changed the status, and then failed and lost its rows.
        Put(IndexFamily.System, SystemRow.RetainingKey, SystemRow.EncodeMark(SystemRow.RetainingKey));
    }

    /// <summary>Changes the drive's status and stores it. Returns false if the event does not apply.</summary>
    public bool TryApply(DriveEvent change)
    {
        if (!standing.TryApply(change))
        {
            return false;
        }

        StoreStatus(change);
        return true;
    }

    /// <summary>Stores the drive's status after an event that was applied in memory.</summary>
    public void StoreStatus(DriveEvent applied)
    {
        foreach ((byte[] key, byte[]? row) in standing.TakeRows(applied))
        {
            Set(IndexFamily.System, key, row);
        }
    }

    /// <summary>Removes the row of a shard. Its file is removed once that is durable.</summary>
    public void Drop(byte[] key, DataId data, bool hasFile)
    {
        Delete(IndexFamily.Shards, key);
        if (hasFile)
        {
            DroppedFiles.Add(data);
            _undo.Push(UndoStep.OfList(DroppedFiles));
        }
    }

    /// <summary>
    /// Records in the journal that this drive itself lacks part of a register, so that the register is repaired. The
    /// null slot stands for the whole register.
    /// </summary>
    public void JournalDamage(RegisterKey register, Ballot ballot)
    {
        byte[] key = JournalRow.Key(standing.Id, register, VersionId.Null);
        Put(IndexFamily.Journal, key, JournalRow.Encode(key, ballot));
    }

    public void NameFile(DataId data)
    {
        NamedFiles.Add(data);
        _undo.Push(UndoStep.OfList(NamedFiles));
    }

    /// <summary>
    /// Adds a note for the change log. This must be an operation's last step, because Rollback does not undo notes.
    /// </summary>
    public void AddNote(ChangeNote note)
    {
        if (notes.Bundles.TryAdd(note))
        {
            SizeBytes += note.Key.Encoded.Length + (2 * Ballot.Size);
        }
        else
        {
            foreach ((byte[] key, byte[] row) in NoteRow.RowsOf(note))
            {
                Put(IndexFamily.System, key, row);
            }

            _notes.Add(note);
        }
    }

    public void ClearNote(Ballot change)
    {
        if (!notes.Bundles.TryClear(change))
        {
            Delete(IndexFamily.System, NoteRow.Key(change));
            Delete(IndexFamily.System, NoteRow.OriginKey(change));
            _notes.Add(new ChangeNote(default, default, change, ChangeKind.None));
        }
    }

    /// <summary>
    /// Puts all changes into a batch that is about to be written. The caller must then call <see cref="EndWrite"/> or
    /// <see cref="AbandonWrite"/>.
    /// </summary>
    public void BeginWrite(IndexBatch batch)
    {
        cache.BeginChange(_changedHeads);
        standing.WriteBounds(batch);
        notes.Bundles.BeginWrite(batch);
        foreach ((RegisterKey key, RegisterHead? head) in _changedHeads)
        {
            byte[]? encoded = head?.Encode(key.Encoded.Span);
            if (encoded is null)
            {
                batch.Delete(IndexFamily.Heads, key.Encoded);
            }
            else
            {
                batch.Put(IndexFamily.Heads, key.Encoded, encoded);
            }

            CopyRow.Repeat(batch, key, encoded);
        }

        foreach ((IndexKey key, byte[]? row) in _rows)
        {
            if (row is null)
            {
                batch.Delete(key.Family, key.Bytes);
            }
            else
            {
                batch.Put(key.Family, key.Bytes, row);
            }
        }
    }

    public void EndWrite()
    {
        cache.EndChange(_changedHeads);
        pending.NoteWritten(_changedHeads);
        notes.Bundles.EndWrite();
        if (_notes.Count > 0)
        {
            notes.NoteWritten(_notes);
        }
    }

    /// <summary>Called after a failed write, when it is unknown which of the rows the index holds.</summary>
    public void AbandonWrite() => cache.BeginChange(_changedHeads);

    private void Undo(in UndoStep step)
    {
        if (step.List is { } list)
        {
            list.RemoveAt(list.Count - 1);
        }
        else if (step.IsHead)
        {
            Restore(_heads, step.Register, step.Head, step.WasThere);
            Restore(_changedHeads, step.Register, step.Head, step.WasChanged);
        }
        else
        {
            Restore(_rows, step.Row, step.Content, step.WasThere);
        }
    }

    private static void Restore<TKey, TValue>(Dictionary<TKey, TValue> map, TKey key, TValue before, bool wasThere)
        where TKey : notnull
    {
        if (wasThere)
        {
            map[key] = before;
        }
        else
        {
            map.Remove(key);
        }
    }

    // Preloaded rows stay valid until the batch is written, because the committer is the only writer.
    private ValueTask<byte[]?> ReadAsync(IndexFamily family, ReadOnlyMemory<byte> key) =>
        _preloaded.Count != 0 && _preloaded.TryGetValue(new IndexKey(family, key), out byte[]? row)
            ? ValueTask.FromResult(row)
            : index.GetAsync(family, key);

    private ValueTask<RegisterHead?> FindHeadAsync(RegisterKey key) =>
        _heads.TryGetValue(key, out RegisterHead? head) || (head = cache.Find(key)) is not null
            ? ValueTask.FromResult(head)
            : LoadHeadAsync(key);

    // A register in doubt is flagged before it changes, so that it stays in doubt until healing has confirmed it.
    private async ValueTask<RegisterHead?> ExamineHeadAsync(RegisterKey key)
    {
        RegisterHead? head = await FindHeadAsync(key);
        if (standing.Loss.FindDoubt(key, head) is not { } repair
            || head?.IsExaminedSince(repair) == true
            || standing.Loss.IsOnlyDrive())
        {
            return head;
        }

        head = (head ?? RegisterHead.Empty).Examine(repair) with { IsDamaged = true };
        PutHead(key, head);
        JournalDamage(key, head.Promised);
        return head;
    }

    private async ValueTask<RegisterHead?> LoadHeadAsync(RegisterKey key)
    {
        RegisterHead? head;
        try
        {
            byte[]? row = await ReadAsync(IndexFamily.Heads, key.Encoded);
            head = row is null ? null : RegisterHead.Decode(key.Encoded.Span, row);
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
        {
            head = await RebuildHeadAsync(key);
        }

        _heads[key] = head;
        return head;
    }

    // The register's promise is lost with its row. The drive's highest ballot is at or above it, so promising that
    // ballot breaks no promise. The row may also have held a tombstone that all other drives go on to purge, so the
    // drive treats it as purged.
    private async ValueTask<RegisterHead> RebuildHeadAsync(RegisterKey key)
    {
        List<(byte[] Key, byte[] Row)> rows = await ListVersionsAsync(key, int.MaxValue);
        Ballot nullBirth = Ballot.Zero;
        foreach ((byte[] rowKey, byte[] row) in rows)
        {
            if (RowSeal.IsIntact(IndexFamily.Versions, rowKey, row) && VersionRow.Decode(rowKey, row).Slot.IsNull)
            {
                nullBirth = VersionRow.BirthOf(rowKey);
            }
        }

        RegisterHead head = new()
        {
            Promised = standing.Highest,
            NullBirth = nullBirth,
            VersionCount = rows.Count,
            IsDamaged = true,
        };
        standing.RaiseForgotten(standing.Highest);
        PutHead(key, head);
        JournalDamage(key, head.Promised);
        return head;
    }

    private void Set(IndexFamily family, ReadOnlyMemory<byte> key, byte[]? row)
    {
        IndexKey indexKey = new(family, key);
        bool existed = _rows.TryGetValue(indexKey, out byte[]? before);
        _undo.Push(UndoStep.OfRow(indexKey, before, existed));
        _rows[indexKey] = row;
        SizeBytes += key.Length + (row?.Length ?? 0);
    }
}
