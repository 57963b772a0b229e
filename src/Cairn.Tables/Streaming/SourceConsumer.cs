using Cairn.Primitives.Scheduling;
using Cairn.Tables.Catalog;
using Cairn.Tables.Flushing;
using Cairn.Tables.Storage;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Streaming;

/// <summary>Consumes this node's partitions for one revision of a source.</summary>
/// <remarks>
/// Steps of a round: (1) find the positions; (2) fetch; (3) describe the topic, which proves that the messages are not
/// from a recreated one; (4) write; (5) look for lost messages and new partitions. A round holds one fetch in memory,
/// so a slow store slows it down. A source that is paused or stopped fetches nothing, but still measures its lag.
/// Failure: the round is repeated from the table's offsets.
/// </remarks>
internal sealed class SourceConsumer(SourceParts parts, LocalSource local, ITopicReader reader)
{
    private const int PartitionsAtOnce = 8;

    // With fewer messages waiting, a round lets them gather, because each log object costs a synced put.
    private const int BacklogMessages = 1000;
    private const double GatheredPutsPerSecond = 20;

    private static readonly TimeSpan FetchWait = TimeSpan.FromSeconds(3);

    // Each check lists the log, as a query does.
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);
    private static readonly Backoff Retries = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(5));

    private readonly SourceDefinition _source = local.Definition;
    private readonly TopicLanes _lanes = parts.LanesOf(local.Definition);
    private readonly SourceWriter _writer = new(parts, local.Definition, local.Counters);
    private readonly TimeProvider _time = parts.Core.Time;
    private readonly ElectionGrace _missingLeader = new(parts.Core.Time);
    private readonly ElectionGrace _shortPartition = new(parts.Core.Time);
    private readonly OverlapCheck _overlap = new();
    private readonly OpenTransactions _transactions = new(parts.Core.Time);
    private TopicDescription _topic = new("", []);
    private List<LanePosition> _positions = [];
    private int[] _owned = [];
    private long _checkedAt;
    private bool _isOutdated;
    private int _failures;

    private IEnumerable<LanePosition> Own => _owned.Select(partition => _positions[partition]);

    private bool HasVoidOffset => _positions.Exists(position => position.Offset.IsVoid);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                // A fetch from a recreated topic can fail, so the topic is checked first.
                _isOutdated = true;
                await RefreshAsync(cancellationToken);
                await InspectAsync(await DescribeAsync(cancellationToken), cancellationToken);
                while (true)
                {
                    await Task.Delay(await RunRoundAsync(cancellationToken), _time, cancellationToken);
                }
            }
            catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
            {
                local.NoteOutcome(failure);
                await Task.Delay(Retries.After(++_failures), _time, cancellationToken);
            }
        }
    }

    /// <returns>The delay before the next round.</returns>
    private async Task<TimeSpan> RunRoundAsync(CancellationToken cancellationToken)
    {
        long logShare = parts.Core.Parts.ScaleJob(FlushPlan.FlushBytes) / Math.Max(1, local.Assignment.NodeCount);
        await _writer.WaitForFlushAsync(logShare, cancellationToken);
        await RefreshAsync(cancellationToken); // (1)
        bool mayRead = _source is { IsPaused: false, Stop: null } && !HasVoidOffset && !IsRecreated(_topic);
        Dictionary<int, long> offsets = Own
            .Where(position => mayRead && position.Partition < _topic.Partitions.Count)
            .ToDictionary(position => position.Partition, position => _overlap.ChooseOffset(_topic, position));
        reader.MemoryBytes = local.MemoryBytes;
        IReadOnlyList<MessageRun> runs =
            await reader.FetchAsync(offsets, local.FetchBytes, FetchWait, cancellationToken); // (2)
        runs = [.. runs.Select(run => _overlap.Trim(run, _positions[run.Partition].Offset))];
        if (runs.Where(run => run.IsTruncated).Select(run => _positions[run.Partition]).ToList() is [_, ..] truncated)
        {
            // Only this reader may have seen it, so it must be recorded even if the source is being stopped.
            await VoidAsync(truncated, CancellationToken.None);
            return TimeSpan.Zero;
        }

        TopicDescription topic = await DescribeAsync(cancellationToken); // (3)
        if (runs.Count > 0 && !await TryWriteAsync(runs, topic, cancellationToken)) // (4)
        {
            await InspectAsync(topic, cancellationToken);
            return FetchWait;
        }

        await InspectAsync(topic, cancellationToken); // (5)

        // An earlier error stands until a round makes progress or has nothing to do.
        List<long?> readable = [.. Own.Select(position => TopicCheck.CountReadable(topic, position))];
        TableException? blocked = _transactions.FindBlocking(topic, mayRead ? Own : []);
        if (offsets.Count == 0 || TopicCheck.SumLags(readable) is not > 0 || runs.Any(run => run.Messages.Count > 0))
        {
            _failures = 0;
            local.NoteOutcome(TopicCheck.FindProblem(topic, needsLeaders: !local.IsConnected) ?? blocked);
        }

        bool hasBacklog = readable.Sum() >= BacklogMessages
            || runs.Sum(run => run.Messages.Sum(message => message.SizeBytes)) >= local.FetchBytes / 16;
        return runs.Count == 0 || hasBacklog
            ? TimeSpan.Zero
            : TimeSpan.FromSeconds(Math.Clamp(runs.Count / GatheredPutsPerSecond, 0.5, 10));
    }

    private async Task RefreshAsync(CancellationToken cancellationToken)
    {
        TableOutline? table = await _lanes.FindTableAsync(cancellationToken);
        local.HasTable = table is not null;
        if (table is null)
        {
            throw new TableException(TableError.NotFound, TopicLanes.Dropped);
        }

        if (_isOutdated || !_owned.SequenceEqual(ListOwned()) || !Own.All(position => position.HoldsIn(table))
            || await HaveMovedAsync(table, cancellationToken))
        {
            _positions = await _lanes.ReadForAppendAsync(cancellationToken);
            _owned = ListOwned();
            _overlap.Reset();
            _writer.Rewind(_positions);
            _isOutdated = false;
        }
    }

    /// <summary>The root says nothing about unflushed objects, and a restore of the bucket may have removed them.</summary>
    private async Task<bool> HaveMovedAsync(TableOutline table, CancellationToken cancellationToken)
    {
        if (_time.GetElapsedTime(_checkedAt) < CheckInterval
            || Own.All(position => position.Last.Number == table.Folded.GetValueOrDefault(position.Last.Lane)))
        {
            return false;
        }

        List<LanePosition> stored = await _lanes.ReadAsync(cancellationToken);
        _checkedAt = _time.GetTimestamp();
        return !Own.All(position => position.IsSameAs(stored.ElementAtOrDefault(position.Partition)));
    }

    private int[] ListOwned() => [.. Enumerable.Range(0, _positions.Count)
        .Where(partition => local.Assignment.FindNode(partition) == parts.Core.Parts.Options.NodeId)];

    private async Task<TopicDescription> DescribeAsync(CancellationToken cancellationToken)
    {
        try
        {
            TopicDescription topic = await reader.DescribeAsync(cancellationToken);
            local.IsConnected = !_missingLeader.Persists(topic.Partitions.Contains(null));
            _topic = topic;
            return topic;
        }
        catch (TableException)
        {
            local.IsConnected = false;
            local.Lag = null;
            throw;
        }
    }

    /// <returns>False if the messages must not be written, because the source or the topic has changed.</returns>
    private async Task<bool> TryWriteAsync(
        IReadOnlyList<MessageRun> runs, TopicDescription topic, CancellationToken cancellationToken)
    {
        if (IsRecreated(topic) || !await IsCurrentAsync(cancellationToken))
        {
            return false;
        }

        List<LanePosition?> reached = await StoreCalls.MapAsync(
            runs,
            run => _writer.TryWriteAsync(_positions[run.Partition], run, topic.Id, _failures > 0, cancellationToken),
            PartitionsAtOnce);
        _isOutdated = reached.Contains(null);
        foreach (LanePosition position in reached.OfType<LanePosition>())
        {
            _positions[position.Partition] = position;
        }

        return true;
    }

    private bool IsRecreated(TopicDescription topic) => topic.Id.Length > 0
        ? _positions.Exists(position => position.Offset.IsOfOtherTopic(topic.Id))
        : _positions.Exists(position => TopicCheck.IsBeyondEnd(topic, position));

    private async Task InspectAsync(TopicDescription topic, CancellationToken cancellationToken)
    {
        local.Lag = TopicCheck.SumLags(Own.Select(position => TopicCheck.ComputeLag(topic, position)));
        int count = Math.Min(topic.Partitions.Count, TableLimits.SourcePartitions);

        // A deposed leader can report an outdated end.
        bool isShort = _shortPartition.Persists(Own.Any(position => TopicCheck.IsBeyondEnd(topic, position)));
        if (isShort || HasVoidOffset || IsRecreated(topic) || Own.Any(each => TopicCheck.IsDeleted(topic, each)))
        {
            _isOutdated = true;
            await StopIfLostAsync(trustsEnds: isShort || topic.Id.Length == 0, cancellationToken);
        }
        else if (count > _positions.Count)
        {
            _isOutdated = true;
            await _lanes.RegisterAsync(topic.Id, new long[count], cancellationToken);
        }
    }

    private async Task StopIfLostAsync(bool trustsEnds, CancellationToken cancellationToken)
    {
        if (_source.Stop is not null)
        {
            return;
        }

        // Another node may have moved on in the meantime, so only a position that stands still proves a loss.
        List<LanePosition> before = await _lanes.ReadAsync(cancellationToken);
        TopicDescription topic = await DescribeAsync(cancellationToken);
        List<LanePosition> after = await _lanes.ReadForAppendAsync(cancellationToken);
        List<LanePosition> lost = after.FindAll(position => TopicCheck.IsLost(topic, position)
            && (trustsEnds || position.Offset.IsVoid || !TopicCheck.IsBeyondEnd(topic, position))
            && position.Offset == before.ElementAtOrDefault(position.Partition)?.Offset);
        if (lost.Count == 0 || !await IsCurrentAsync(cancellationToken))
        {
            return;
        }

        List<LanePosition> overrun = lost.FindAll(position => TopicCheck.IsBeyondEnd(topic, position));
        if (overrun.Exists(position => !position.Offset.IsVoid))
        {
            // The next round finds the void offsets, and stops the source.
            await VoidAsync(overrun, cancellationToken);
            return;
        }

        string reason = TopicCheck.Explain(_source.Name, topic, lost);
        await parts.Catalog.ChangeAsync(
            _source.Name,
            (present, _) => present?.Revision == _source.Revision ? present with { Stop = reason } : present,
            cancellationToken);
    }

    private async Task VoidAsync(List<LanePosition> positions, CancellationToken cancellationToken)
    {
        // Without an ID, one changed partition is the only sign that all of them are new.
        _isOutdated = true;
        foreach (LanePosition position in _topic.Id.Length == 0 ? _positions : positions)
        {
            await _writer.VoidAsync(position, cancellationToken);
        }
    }

    private async Task<bool> IsCurrentAsync(CancellationToken cancellationToken) =>
        (await parts.Catalog.ListAsync(cancellationToken)).Exists(source => source.Revision == _source.Revision);
}
