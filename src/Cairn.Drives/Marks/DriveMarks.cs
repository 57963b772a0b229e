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
    private DriveMark? _proof;
    private Suspicion? _suspicion;
    private DriveMark[] _runs;
    private volatile bool _isAccepted;
    private long _coveredBatches = -1;
    private long _raisedInBatch = -1;
    private long _announced;
    private volatile bool _isTrusted;

    internal DriveMarks(DriveStanding standing, Committer committer, StoredMarks stored)
    {
        _standing = standing;
        _committer = committer;
        _remembered = stored.Marks.ToDictionary(mark => mark.Drive);
        _remembered.Remove(standing.Id, out DriveMark last);
        _own = new DriveMark(standing.Id, Run: 0, last.Count, last.Count);
        _proof = stored.Proof;
        _suspicion = stored.Suspicion;
        _isAccepted = stored.IsAccepted;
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
    public bool IsTrusted => _isTrusted;

    /// <summary>True if an operator made the drive vote, and it has not been merged with the others yet.</summary>
    public bool IsAccepted => _isAccepted;

    /// <summary>True if the drive comes from another copy of the store.</summary>
    public bool IsRefused => Volatile.Read(ref _suspicion) is { IsRefused: true };

    /// <summary>The drive that testified against this one; null if there is no finding that could be lifted.</summary>
    public DriveId? Witness => Volatile.Read(ref _suspicion)?.Witness;

    /// <summary>True if the drive is out of service, because it is outdated or refused.</summary>
    public bool IsRestored
    {
        get
        {
            lock (_gate)
            {
                return _proof is not null;
            }
        }
    }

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
                return _isTrusted && !isCurrent && _standing.State != DriveState.Poisoned;
            }
        }
    }

    // A new index holds no stale data, whatever other drives remember about the previous index.
    private bool IsBlank => _own.Count == 0 && !_standing.IsVoting && _proof is null;

    /// <summary>Returns the testimony from memory, so that it is available even while the device hangs.</summary>
    public Testimony Testify()
    {
        lock (_gate)
        {
            return new Testimony(_standing.Id, IsBlank ? [] : [.. _runs, _own], [.. _remembered.Values])
            {
                IsAccepted = _isAccepted,
                Trust = IsRefused ? DriveTrust.Refused
                    : _proof is not null ? DriveTrust.Outdated
                    : _isTrusted ? DriveTrust.Trusted
                    : DriveTrust.Unchecked,
            };
        }
    }

    /// <summary>Takes the drive out of service, even across restarts. Its contents do not change.</summary>
    /// <param name="witness">The drive that contradicts this one.</param>
    /// <param name="proof">The highest mark of this drive that a witness remembers.</param>
    /// <param name="isRefused">True for a clone, and false for an outdated drive.</param>
    /// <returns>False if the finding is already known, or no longer applies.</returns>
    public bool TrySuspect(DriveId witness, DriveMark proof, bool isRefused)
    {
        lock (_gate)
        {
            if (isRefused ? IsRefused : _proof is not null || !Testify().Lacks(proof))
            {
                return false;
            }

            bool wasVoting = _proof is null ? _standing.IsVoting : _suspicion is { WasVoting: true };
            _suspicion = new Suspicion(witness, wasVoting, isRefused);
            _proof = proof;
            _isTrusted = false;
        }

        // If this write fails, the drive is compared again when it is next opened.
        _committer.Submit(CreateOperation(scope =>
        {
            if (_proof is { } mark && _suspicion is { } suspicion)
            {
                scope.Put(IndexFamily.System, MarkRow.RestoredKey, MarkRow.Encode(MarkRow.RestoredKey, mark));
                scope.Put(IndexFamily.System, MarkRow.SuspicionKey, MarkRow.EncodeSuspicion(suspicion));
                SetVoting(scope, false);
            }
        }));
        return true;
    }

    /// <summary>Withdraws a finding that proved wrong, unless pruning has begun. The drive is then unchecked.</summary>
    public ValueTask<DriveResult<DriveMark>> LiftAsync() => ChangeAsync(scope =>
    {
        if (_suspicion is { } suspicion)
        {
            SetVoting(scope, suspicion.WasVoting);
            ClearFinding(scope);
        }
    });

    /// <summary>Makes the finding against an outdated drive final, and has the drive retain its shards.</summary>
    /// <returns>False if the drive is not outdated, or cannot be written.</returns>
    public async ValueTask<bool> TryBeginPruningAsync()
    {
        bool isOutdated = false;
        DriveResult<DriveMark> changed = await ChangeAsync(scope =>
        {
            if (_proof is { } proof && !IsRefused)
            {
                isOutdated = true;
                _suspicion = null;
                scope.Put(IndexFamily.System, MarkRow.RestoredKey, MarkRow.Encode(MarkRow.RestoredKey, proof));
                scope.Delete(IndexFamily.System, MarkRow.SuspicionKey);
                scope.BeginRetention();
                SetVoting(scope, false);
            }
        });
        return changed.IsOk && isOutdated;
    }

    /// <summary>Declares that the drive holds no deleted values, so that it can be checked again and rebuilt.</summary>
    public ValueTask<DriveResult<DriveMark>> EndPruningAsync() => ChangeAsync(scope =>
    {
        SetVoting(scope, false);
        ClearAcceptance(scope);
        BeginHistory(scope, latest: 0);
    });

    /// <summary>Makes the drive vote with whatever it holds, durably. A drive that votes is left unchanged.</summary>
    /// <remarks>The drive's node must be stopped. Deleted values may return.</remarks>
    public async ValueTask<DriveFault> AcceptAsync()
    {
        DriveResult<DriveMark> changed = await ChangeAsync(scope =>
        {
            if (_standing.IsVoting && _proof is null)
            {
                return;
            }

            // A refused drive would be refused again for what it remembers.
            foreach (DriveId other in IsRefused ? _remembered.Keys.ToArray() : [])
            {
                _remembered.Remove(other);
                scope.Delete(IndexFamily.System, MarkRow.Key(other));
            }

            _isAccepted = true;
            scope.Put(IndexFamily.System, MarkRow.AcceptedKey, SystemRow.EncodeMark(MarkRow.AcceptedKey));
            scope.BeginRetention();
            SetVoting(scope, true);
            BeginHistory(scope, latest: 0);
        });
        return changed.Fault;
    }

    /// <summary>Records that an accepted drive has been merged with all other drives.</summary>
    public ValueTask<DriveResult<DriveMark>> EndAcceptanceAsync() => ChangeAsync(ClearAcceptance);

    /// <summary>Trusts the drive unless it was found to be restored. Only a drive with a new index has to write for this.</summary>
    /// <param name="run">A random number.</param>
    /// <param name="remembered">The marks that enough other drives remember. They must have been judged.</param>
    public async Task TrustAsync(ulong run, IEnumerable<DriveMark> remembered)
    {
        bool isBlank;
        long latest;
        lock (_gate)
        {
            isBlank = IsBlank;
            latest = FindLatest(remembered).Count;
        }

        if (isBlank && !(await ChangeAsync(scope => BeginHistory(scope, latest))).IsOk)
        {
            return;
        }

        lock (_gate)
        {
            if (_proof is null && !_isTrusted)
            {
                // A drive that returns to service keeps its number, because its announced marks carry it.
                _own = _own with { Run = _own.Run == 0 ? run : _own.Run };
                _isTrusted = true;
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
            if (_isTrusted && _own.Count > _own.Opened)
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
        long count = Math.Max(Math.Max(latest, _own.Count), _proof?.Count ?? 0) + HistoryGap;
        _own = _own with { Opened = count, Count = count };
        _runs = [];
        _coveredBatches = -1;
        ClearFinding(scope);
        Put(scope, _own);
    }

    private void ClearFinding(BatchScope scope)
    {
        _proof = null;
        _suspicion = null;
        scope.Delete(IndexFamily.System, MarkRow.RestoredKey);
        scope.Delete(IndexFamily.System, MarkRow.SuspicionKey);
    }

    private void ClearAcceptance(BatchScope scope)
    {
        _isAccepted = false;
        scope.Delete(IndexFamily.System, MarkRow.AcceptedKey);
    }

    private void SetVoting(BatchScope scope, bool isVoting)
    {
        _standing.IsVoting = isVoting;
        scope.Delete(IndexFamily.System, RecoveryKeys.Rebuild);
        scope.Put(IndexFamily.System, SystemRow.IdentityKey, SystemRow.EncodeIdentity(_standing.Id, !isVoting));
    }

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
