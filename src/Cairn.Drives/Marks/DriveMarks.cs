using Cairn.Drives.Commit;
using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Marks;

/// <summary>The mark of an open drive, and the marks that the drive remembers of other drives.</summary>
/// <remarks>
/// Purpose: a drive that was restored from a snapshot looks intact. Only a mark that another drive remembers shows that
/// it once had a later state.
/// Invariants: a mark is reported only once it is durable, so no crash can make a drive look restored. A reported mark covers every
/// write that the drive acknowledged before the call. A drive does not advance its mark before it is trusted.
/// Concurrency: any caller. The committer changes the rows, in a single order with all other writes.
/// See: docs/design/restored-drives.md.
/// </remarks>
public sealed class DriveMarks
{
    // A new history starts this far ahead, so it also passes the marks that unreachable drives remember of the old history.
    internal const long HistoryGap = 1L << 32;

    private readonly Lock _gate = new();
    private readonly DriveStanding _standing;
    private readonly Committer _committer;
    private readonly Dictionary<DriveId, DriveMark> _remembered;
    private readonly TaskCompletionSource _checked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private DriveMark _own;

    // The evidence of the latest finding.
    private DriveMark _proof;
    private DriveMark[] _runs;
    private long _coveredBatches = -1;
    private long _raisedInBatch = -1;
    private long _announced;

    internal DriveMarks(DriveStanding standing, Committer committer, StoredMarks stored)
    {
        _standing = standing;
        _committer = committer;
        _remembered = stored.Marks.ToDictionary(mark => mark.Drive);
        _remembered.Remove(standing.Id, out DriveMark last);
        _own = new DriveMark(standing.Id, Run: 0, last.Count, last.Count);
        _proof = stored.Proof ?? default;
        _runs = stored.ListRuns(last);
        committer.BeforeSlowWrite = CoverBatch;
        if (last.Count == 0)
        {
            _checked.SetResult();
        }
    }

    /// <summary>
    /// True if the drive was compared with the marks that other drives remember, and none has contradicted it since.
    /// </summary>
    public bool IsTrusted => _standing.Status.Stage == DriveStage.Trusted;

    /// <summary>True if an operator made the drive vote, and it has not been merged with the others yet.</summary>
    public bool IsAccepted => _standing.Status.Cleanup == DriveCleanup.Merge;

    /// <summary>True if the drive comes from another copy of the store.</summary>
    public bool IsRefused => _standing.Status.Stage == DriveStage.Refused;

    /// <summary>True if the drive is out of service, because it is outdated or refused.</summary>
    public bool IsRestored => _standing.Status.HasFinding;

    /// <summary>
    /// True if the drive was opened or has stored writes since its mark was last sent to the other drives.
    /// </summary>
    public bool HasNews
    {
        get
        {
            lock (_gate)
            {
                bool isCurrent = _coveredBatches == _committer.BatchCount && _announced == _own.Count;
                return IsTrusted && !isCurrent && _standing.State != DriveState.Poisoned;
            }
        }
    }

    /// <summary>Returns the testimony from memory, so that it is available even while the device hangs.</summary>
    public Testimony Testify()
    {
        lock (_gate)
        {
            return new Testimony(_standing.Id, [.. _runs, _own], [.. _remembered.Values]).With(_standing.Status);
        }
    }

    /// <summary>Takes the drive out of service, even across restarts. Its contents do not change.</summary>
    /// <param name="witness">The drive that contradicts this one.</param>
    /// <param name="proof">The highest mark of this drive that a witness remembers.</param>
    /// <param name="isRefused">True for a clone, and false for an outdated drive.</param>
    /// <returns>False if the finding is already known, or no longer applies.</returns>
    public bool TrySuspect(DriveId witness, DriveMark proof, bool isRefused)
    {
        DriveEvent finding = isRefused ? DriveEvent.Outvoted : DriveEvent.Accused;
        lock (_gate)
        {
            if (!(isRefused || Testify().Lacks(proof)) || !_standing.TryApply(finding, witness))
            {
                return false;
            }

            _proof = proof;
        }

        // If this write fails, the drive is compared again when it is next opened.
        _committer.Submit(CreateOperation(scope =>
        {
            if (IsRestored)
            {
                scope.StoreStatus(finding);
                PutProof(scope);
            }
        }));
        return true;
    }

    /// <summary>Withdraws a finding that proved wrong, unless pruning has begun. The drive is then unchecked.</summary>
    public ValueTask<DriveResult<DriveMark>> LiftAsync() => ChangeAsync(scope => scope.TryApply(DriveEvent.Cleared));

    /// <summary>Makes the finding against an outdated drive final, and has the drive retain its shards.</summary>
    /// <returns>False if the drive is not outdated, or cannot be written.</returns>
    public async ValueTask<bool> TryBeginPruningAsync()
    {
        bool isOutdated = false;
        DriveResult<DriveMark> changed = await ChangeAsync(scope =>
        {
            isOutdated = scope.TryApply(DriveEvent.PruningBegan);
            if (isOutdated)
            {
                PutProof(scope);
                scope.BeginRetention();
            }
        });
        return changed.IsOk && isOutdated;
    }

    /// <summary>Declares that the drive holds no deleted values, so that it can be checked again and rebuilt.</summary>
    /// <remarks>A drive that was refused in the meantime stays refused.</remarks>
    public ValueTask<DriveResult<DriveMark>> EndPruningAsync() => ChangeAsync(scope =>
    {
        if (scope.TryApply(DriveEvent.PruningEnded))
        {
            BeginHistory(scope, _proof.Count);
        }
    });

    /// <summary>Makes the drive vote with whatever it holds, durably. A drive that votes is left unchanged.</summary>
    /// <remarks>The drive's node must be stopped. Deleted values may return.</remarks>
    public async ValueTask<DriveFault> AcceptAsync()
    {
        DriveResult<DriveMark> changed = await ChangeAsync(scope =>
        {
            // A refused drive would be refused again for what it remembers.
            DriveId[] forgotten = IsRefused ? [.. _remembered.Keys] : [];
            if (!scope.TryApply(DriveEvent.Accepted))
            {
                return;
            }

            foreach (DriveId other in forgotten)
            {
                _remembered.Remove(other);
                scope.Delete(IndexFamily.System, MarkRow.Key(other));
            }

            scope.BeginRetention();
            BeginHistory(scope, _proof.Count);
        });
        return changed.Fault;
    }

    /// <summary>Records that an accepted drive has been merged with all other drives.</summary>
    public ValueTask<DriveResult<DriveMark>> EndAcceptanceAsync() => ChangeAsync(scope => scope.TryApply(DriveEvent.Merged));

    /// <summary>Trusts the drive unless it was found to be restored. Only a drive with a new index has to write for this.</summary>
    /// <param name="run">A random number.</param>
    /// <param name="remembered">The marks that enough other drives remember. They must have been judged.</param>
    public async Task TrustAsync(ulong run, IEnumerable<DriveMark> remembered)
    {
        bool isBlank;
        long latest;
        lock (_gate)
        {
            isBlank = Testify().Runs.Count == 0;
            latest = FindLatest(remembered).Count;
        }

        if (isBlank && !(await ChangeAsync(scope => BeginHistory(scope, latest))).IsOk)
        {
            return;
        }

        lock (_gate)
        {
            if (_standing.TryApply(DriveEvent.Confirmed))
            {
                // A drive that returns to service keeps its number, because its announced marks carry it.
                _own = _own with { Run = _own.Run == 0 ? run : _own.Run };
                _checked.TrySetResult();
            }
        }
    }

    /// <summary>Returns a durable mark of a trusted drive that covers all its writes. Writes nothing if the last mark does so.</summary>
    public ValueTask<DriveResult<DriveMark>> AdvanceAsync() => ChangeLaterAsync(scope =>
    {
        if (_coveredBatches != _committer.BatchCount)
        {
            if (_own.Count == _own.Opened)
            {
                scope.Put(IndexFamily.System, MarkRow.RunsKey, MarkRow.EncodeRuns(_runs));
            }

            _coveredBatches = _committer.BatchCount;
            Raise(scope);
        }
    });

    /// <summary>Remembers the marks of other drives durably. A mark that contradicts a remembered one does not replace it.</summary>
    public ValueTask<DriveResult<DriveMark>> RememberAsync(IReadOnlyList<DriveMark> marks) => ChangeLaterAsync(scope =>
    {
        foreach (DriveMark mark in marks)
        {
            if (mark.Drive == _standing.Id)
            {
                _announced = Math.Max(_announced, mark.Count);
            }
            else if (!_remembered.TryGetValue(mark.Drive, out DriveMark known) || mark.Follows(known))
            {
                _remembered[mark.Drive] = mark;
                Put(scope, mark);
            }
        }
    });

    /// <summary>Waits until the drive is trusted, unless it was opened without a mark. Call this only once.</summary>
    internal async Task WaitForCheckAsync(CancellationToken closing)
    {
        await using (closing.Register(() => _checked.TrySetCanceled(closing)))
        {
            await _checked.Task;
        }
    }

    // A mark that is stored with the writes that it covers saves the next round a sync. The first mark of an opening
    // is left to a round, which also records the earlier openings.
    private void CoverBatch(BatchScope scope)
    {
        lock (_gate)
        {
            if (IsTrusted && _own.Count > _own.Opened)
            {
                _coveredBatches = _committer.BatchCount + 1;
                Raise(scope);
            }
        }
    }

    // The count rises once in a batch, because a log that skips a count seems to belong to a later copy of the index.
    private void Raise(BatchScope scope)
    {
        if (_raisedInBatch != _committer.BatchNumber || _own.Count == _own.Opened)
        {
            _raisedInBatch = _committer.BatchNumber;
            _own = _own with { Count = _own.Count + 1 };
            Put(scope, _own);
        }
    }

    // Declares the drive's contents valid as they are, so that no remembered mark contradicts them.
    private void BeginHistory(BatchScope scope, long latest)
    {
        long count = Math.Max(latest, _own.Count) + HistoryGap;
        _own = _own with { Opened = count, Count = count };
        _runs = [];
        _coveredBatches = -1;
        Put(scope, _own);
    }

    private void PutProof(BatchScope scope) =>
        scope.Put(IndexFamily.System, MarkRow.RestoredKey, MarkRow.Encode(MarkRow.RestoredKey, _proof));

    private static void Put(BatchScope scope, DriveMark mark)
    {
        byte[] key = MarkRow.Key(mark.Drive);
        scope.Put(IndexFamily.System, key, MarkRow.Encode(key, mark));
    }

    // Marks of the current opening prove nothing about the state in which the drive was opened.
    private DriveMark FindLatest(IEnumerable<DriveMark> remembered) =>
        remembered.Where(mark => mark.Drive == _own.Drive && mark.Run != _own.Run).DefaultIfEmpty().MaxBy(mark => mark.Count);

    private ValueTask<DriveResult<DriveMark>> ChangeAsync(Action<BatchScope> change) =>
        CreateOperation(change).SubmitTo(_committer, CancellationToken.None);

    private ValueTask<DriveResult<DriveMark>> ChangeLaterAsync(Action<BatchScope> change) =>
        CreateOperation(change, Urgency.Later).SubmitTo(_committer, CancellationToken.None);

    private MarkOperation CreateOperation(Action<BatchScope> change, Urgency urgency = Urgency.Now) => new(
        scope =>
        {
            lock (_gate)
            {
                change(scope);
                return _own;
            }
        },
        urgency);
}
