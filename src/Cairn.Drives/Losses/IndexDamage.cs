using Cairn.Drives.Commit;
using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Drives.Retention;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Losses;

/// <summary>The ranges that an open drive has lost with part of its index, and the changes that end them.</summary>
/// <remarks>
/// Concurrency: any caller. Failure: each change is durable on success, and can be repeated.
/// See: docs/design/lost-ranges.md.
/// </remarks>
public sealed class IndexDamage
{
    private readonly DriveStanding _standing;
    private readonly Committer _committer;
    private volatile bool _lacksSources;
    private volatile bool _hasDistinctLoss;

    internal IndexDamage(DriveStanding standing, Committer committer)
    {
        _standing = standing;
        _committer = committer;
    }

    public IReadOnlyList<LostRange> Ranges => _standing.Loss.Ranges;

    public bool IsEmpty => _standing.Loss.IsEmpty;

    /// <summary>True if the store has found that no other drive can restore the ranges, although all respond.</summary>
    public bool LacksSources
    {
        get => _lacksSources;
        set => _lacksSources = value;
    }

    /// <inheritdoc cref="LossReport.HasDistinctLoss"/>
    public bool HasDistinctLoss
    {
        get => _hasDistinctLoss;
        set => _hasDistinctLoss = value;
    }

    /// <inheritdoc cref="LossState.IsOnlyDrive"/>
    public Func<bool> IsOnlyDrive
    {
        get => _standing.Loss.IsOnlyDrive;
        set => _standing.Loss.IsOnlyDrive = value;
    }

    /// <summary>Returns the ballot of the latest repair that concerns the register, or null if no range covers it.</summary>
    public Ballot? FindBallot(RegisterKey key) => _standing.Loss.FindBallot(key);

    /// <summary>Returns the lines of the drive's <see cref="LossReport"/>.</summary>
    public IReadOnlyList<MissedWrite> Report() => LossReport.Encode(Ranges, _standing.IsVoting, HasDistinctLoss);

    /// <summary>Drops a slot's committed entry from before the repair, because the store has deleted it since.</summary>
    /// <remarks>A pending entry stays, because its write may still be on its way to the other drives.</remarks>
    public ValueTask<DriveFault> PruneAsync(RegisterKey key, VersionId slot) => ChangeAsync(async scope =>
    {
        RegisterEdit register = await RegisterEdit.OpenAsync(scope, key);
        await register.PullSlotAsync(slot);
        if (register.Entries.FirstOrDefault(held => held.Slot == slot && held.IsCommitted && held.Ballot < register.Doubt)
            is { } outdated)
        {
            await register.RemoveAsync(outdated, keepsShards: true);
            await register.SaveAsync();
        }
    });

    /// <summary>Declares that the register holds what it should, so that the drive votes on it.</summary>
    public ValueTask<DriveFault> ConfirmAsync(RegisterKey key) => ChangeAsync(async scope =>
    {
        RegisterEdit register = await RegisterEdit.OpenAsync(scope, key);
        if (register.Doubt is not null)
        {
            register.IsDamaged = false;
            await register.SaveAsync();
        }

        scope.Delete(IndexFamily.Journal, JournalRow.Key(_standing.Id, key, VersionId.Null));
    });

    /// <summary>Ends a range. Registers that are still flagged as damaged become ordinary work for healing.</summary>
    public ValueTask<DriveFault> EndAsync(LostRange range) => ChangeAsync(async scope =>
    {
        LostRange[] left = [.. Ranges.Where(other => !ReferenceEquals(other, range))];
        if (left.Length == Ranges.Count)
        {
            return;
        }

        Array.ForEach(LossRow.EncodeBoth(left), row => scope.Put(row.Family, row.Key, row.Row));
        byte[] identity = SystemRow.EncodeIdentity(_standing.Id, !_standing.IsVoting, hasLostRanges: left.Length > 0);
        scope.Put(IndexFamily.System, SystemRow.IdentityKey, identity);

        if (_standing.IsVoting)
        {
            // A register without a row may have lost a promise. A rebuild instead outlasts the operations that rely on one.
            _standing.RaiseFloor(range.Ballot);
        }

        // The caller has already made the registers right, so readers need not wait until this is durable.
        _standing.Loss.Ranges = left;
    });

    private async ValueTask<DriveFault> ChangeAsync(Func<BatchScope, ValueTask> change)
    {
        DriveFault fault = await new RetentionOperation(change).SubmitTo(_committer, CancellationToken.None);

        // The committer responds on its own loop, which the caller must not hold up.
        await Task.Yield();
        return fault;
    }
}
