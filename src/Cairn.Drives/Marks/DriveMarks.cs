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
/// See: docs/design/commit-proof.md.
/// </remarks>
public sealed class DriveMarks
{
    // A new history starts this far ahead, so it also passes the marks that unreachable drives remember of the old history.
    private const long HistoryGap = 1L << 32;

    private readonly Lock _gate = new();
    private readonly DriveStanding _standing;
    private readonly Committer _committer;
    private readonly Dictionary<DriveId, DriveMark> _remembered;
    private DriveMark _own;
    private DriveMark? _proof;
    private long _coveredBatches = -1;
    private long _announced;
    private volatile bool _isTrusted;

    internal DriveMarks(DriveStanding standing, Committer committer, (List<DriveMark> Marks, DriveMark? Proof) stored)
    {
        _standing = standing;
        _committer = committer;
        _remembered = stored.Marks.ToDictionary(mark => mark.Drive);
        _remembered.Remove(standing.Id, out DriveMark last);
        _own = new DriveMark(standing.Id, Run: 0, last.Count, last.Count);
        _proof = stored.Proof;
    }

    /// <summary>
    /// True if the drive was compared with the marks that other drives remember, and none has contradicted it since.
    /// </summary>
    public bool IsTrusted => _isTrusted;

    /// <summary>True if another drive remembers a mark that this drive does not have.</summary>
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

    /// <summary>
    /// Returns the marks of other drives from memory, so that they are available even while the device hangs.
    /// </summary>
    public IReadOnlyList<DriveMark> GetRemembered()
    {
        lock (_gate)
        {
            return [.. _remembered.Values];
        }
    }

    /// <summary>
    /// Compares the drive with the marks that other drives remember. If it was restored to an older state, it stops
    /// voting, even across restarts.
    /// </summary>
    /// <returns>The drive's count and the higher one that is remembered, if this call found the drive to be restored.</returns>
    public (long Found, long Expected)? Compare(IEnumerable<DriveMark> remembered)
    {
        DriveMark proof;
        long opened;
        lock (_gate)
        {
            proof = FindLatest(remembered);
            opened = _own.Opened;
            if (IsBlank || _proof is not null || proof.Count <= opened)
            {
                return null;
            }

            _proof = proof;
            _isTrusted = false;
        }

        // If this write fails, the drive is compared again when it is next opened.
        _committer.Submit(new MarkOperation(scope =>
        {
            scope.Put(IndexFamily.System, MarkRow.RestoredKey, MarkRow.Encode(MarkRow.RestoredKey, proof));
            scope.Put(IndexFamily.System, SystemRow.IdentityKey, SystemRow.EncodeIdentity(_standing.Id, isRecovering: true));
            return proof;
        }));
        return (opened, proof.Count);
    }

    /// <summary>Trusts the drive unless it was found to be restored. Only a drive with a new index has to write for this.</summary>
    /// <param name="run">A random number.</param>
    /// <param name="remembered">The marks that enough other drives remember. They must already have been passed to
    /// <see cref="Compare"/>.</param>
    public async Task TrustAsync(ulong run, IEnumerable<DriveMark> remembered)
    {
        bool isBlank;
        long latest;
        lock (_gate)
        {
            isBlank = IsBlank;
            latest = FindLatest(remembered).Count;
        }

        if (isBlank && await BeginHistoryAsync(latest) != DriveFault.None)
        {
            return;
        }

        lock (_gate)
        {
            if (_proof is null && !_isTrusted)
            {
                _own = _own with { Run = run };
                _isTrusted = true;
            }
        }
    }

    /// <summary>Returns a durable mark of a trusted drive that covers all its writes. Writes nothing if the last mark does so.</summary>
    public ValueTask<DriveResult<DriveMark>> AdvanceAsync() => ChangeAsync(scope =>
    {
        if (_coveredBatches != _committer.BatchCount)
        {
            _coveredBatches = _committer.BatchCount;
            _own = _own with { Count = _own.Count + 1 };
            Put(scope, _own);
        }
    });

    /// <summary>Remembers the marks of other drives durably. A mark that contradicts a remembered one does not replace it.</summary>
    public ValueTask<DriveResult<DriveMark>> RememberAsync(IReadOnlyList<DriveMark> marks) => ChangeAsync(scope =>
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

    /// <summary>Declares the drive's contents valid as they are, so that no remembered mark contradicts them. Durable.</summary>
    /// <param name="latest">The highest count that the caller knows other drives to remember.</param>
    internal async ValueTask<DriveFault> BeginHistoryAsync(long latest)
    {
        DriveResult<DriveMark> begun = await ChangeAsync(scope =>
        {
            long count = Math.Max(Math.Max(latest, _own.Count), _proof?.Count ?? 0) + HistoryGap;
            _own = _own with { Opened = count, Count = count };
            _proof = null;
            scope.Delete(IndexFamily.System, MarkRow.RestoredKey);
            Put(scope, _own);
        });
        return begun.Fault;
    }

    private static void Put(BatchScope scope, DriveMark mark)
    {
        byte[] key = MarkRow.Key(mark.Drive);
        scope.Put(IndexFamily.System, key, MarkRow.Encode(key, mark));
    }

    // Marks of the current opening prove nothing about the state in which the drive was opened.
    private DriveMark FindLatest(IEnumerable<DriveMark> remembered) =>
        remembered.Where(mark => mark.Drive == _own.Drive && mark.Run != _own.Run).DefaultIfEmpty().MaxBy(mark => mark.Count);

    private ValueTask<DriveResult<DriveMark>> ChangeAsync(Action<BatchScope> change)
    {
        MarkOperation operation = new(scope =>
        {
            lock (_gate)
            {
                change(scope);
                return _own;
            }
        });
        return operation.SubmitTo(_committer, CancellationToken.None);
    }
}
