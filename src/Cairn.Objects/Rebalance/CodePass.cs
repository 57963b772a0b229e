using System.Collections.Concurrent;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Objects.Recoding;
using Cairn.Objects.Swaps;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Rebalance;

/// <summary>Does the work of the encoding stage or the joint stage for one batch of partitions.</summary>
/// <remarks>
/// Steps: (1) Scan the drives. (2) Re-encode every slot that has data of an old code. (3) In the joint stage, also copy
/// every slot to every position, and collect the tombstones that all positions hold.
/// Invariants: the caller has made sure that every drive refuses the epochs before the stage.
/// Failure: a partition in which a slot fails is not complete. The next pass skips what is done without reading data.
/// Concurrency: one run at a time.
/// See: docs/design/code-change.md.
/// </remarks>
internal sealed class CodePass
{
    /// <summary>A batch ends after this many failures, because a drive is then probably offline or full.</summary>
    private const int MaxFailures = 64;

    /// <summary>A client that changes a version at the same moment can make an attempt to re-encode it fail.</summary>
    private const int MaxAttempts = 3;

    private readonly StoreEngine _engine;
    private readonly RecodeProgress _progress;
    private readonly Recoder _recoder;
    private readonly SlotCopy _copy;
    private readonly ConcurrentQueue<(RegisterKey Key, string Reason)> _failures = [];

    public CodePass(StoreEngine engine, RecodeProgress progress)
    {
        _engine = engine;
        _progress = progress;
        _recoder = new Recoder(engine);
        _copy = new SlotCopy(engine);
    }

    /// <returns>The partitions that are complete, and why the others are not.</returns>
    public async ValueTask<(IReadOnlyList<int> Done, string? Problem)> RunAsync(
        StorePlacement placement, IReadOnlyList<int> batch, CancellationToken cancellationToken)
    {
        bool isJoint = placement.Layout.CodeChange!.Stage == CodeChangeStage.Joint;
        PartitionScan scan = new(
            _engine,
            batch.ToDictionary(index => index, index => placement.Partitions[index]),
            _recoder.IsOutdated,
            slot => slot.IsOutdated || (isJoint && (!slot.IsEverywhere || slot.IsRemoved)));
        _failures.Clear();
        using BackgroundScope scope = _engine.Pace.Begin(BackgroundKind.Routine);
        try
        {
            await foreach (List<ScannedRegister> page in scan.ReadAsync(cancellationToken)) // (1)
            {
                await _engine.Pace.RunAsync(
                    BackgroundKind.Routine,
                    page.Count,
                    index => ProcessAsync(page[index], isJoint, cancellationToken),
                    cancellationToken);
                if (_failures.Count >= MaxFailures)
                {
                    return ([], await DescribeFailureAsync());
                }
            }
        }
        catch (HealInterruptedException interruption)
        {
            return ([], interruption.Message);
        }

        int[] done = [.. batch.Except(_failures.Select(failure => StoreLayout.PartitionOf(failure.Key)))];
        return (done, await DescribeFailureAsync());
    }

    // A drive that has accepted a value refuses all lower ballots of the register. Slots are therefore copied in ballot
    // order, and before re-encoding gives another slot a fresh ballot.
    private async ValueTask ProcessAsync(ScannedRegister register, bool isJoint, CancellationToken cancellationToken)
    {
        try
        {
            foreach (ScannedSlot slot in register.Slots.OrderBy(slot => (slot.IsOutdated, slot.Ballot)))
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (_failures.Count >= MaxFailures)
                {
                    return;
                }

                if (slot.IsOutdated
                    && await RecodeAsync(register.Key, slot, isJoint, cancellationToken) is { } reason)
                {
                    _failures.Enqueue((register.Key, reason));
                }
                else if (isJoint && !await TryCopyAsync(register.Key, slot, cancellationToken))
                {
                    _failures.Enqueue((register.Key, "could not be copied to all of its drives"));
                }

                await _engine.Pace.RestAsync(0, cancellationToken);
            }
        }
        catch (RecordFormatException problem)
        {
            _failures.Enqueue((register.Key, $"cannot be read: {problem.Message}"));
        }
    }

    // (2) Returns the reason for a failure, or null.
    private async ValueTask<string?> RecodeAsync(
        RegisterKey key, ScannedSlot slot, bool isJoint, CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            await _engine.Quorum.Settler.PauseAsync(attempt, cancellationToken);
            RecodeOutcome outcome = await _recoder.RecodeAsync(key, slot.Slot, cancellationToken);
            if (outcome.Verdict == RecodeVerdict.Recoded)
            {
                _progress.CountRecoded(outcome.Bytes);
            }

            // Both stages find a lost version, and only the last one counts it.
            if (outcome.Verdict == RecodeVerdict.Lost && isJoint)
            {
                _engine.Repairs.Add(new RepairTicket(key, slot.Slot));
                _progress.CountLost(await _engine.Jobs.DescribeAsync(key));
            }

            if (outcome.Verdict != RecodeVerdict.Unavailable || outcome.Reason is not null)
            {
                return outcome.Reason;
            }
        }

        return "could not be re-encoded";
    }

    // (3)
    private async ValueTask<bool> TryCopyAsync(
        RegisterKey key, ScannedSlot slot, CancellationToken cancellationToken)
    {
        if (slot is { IsEverywhere: true, IsRemoved: true })
        {
            await _engine.Tombstones.AddAsync(_engine.PartitionOf(key), key, slot.Slot, slot.Ballot);
            return true;
        }

        return await _copy.TryCopyAsync(key, slot.Slot, slot.Ballot, cancellationToken);
    }

    private async ValueTask<string?> DescribeFailureAsync()
    {
        if (!_failures.TryPeek(out (RegisterKey Key, string Reason) first))
        {
            return null;
        }

        return $"{await _engine.Jobs.DescribeAsync(first.Key)} {first.Reason}";
    }
}
