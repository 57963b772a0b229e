using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Streaming;

/// <summary>Runs a consumer for each source on this node, and replaces it when the source changes.</summary>
internal sealed class SourceSupervisor(SourceParts parts, BackgroundWork background)
{
    // All sources share the first amount, which shrinks with the node's memory. Larger fetches are no faster.
    private const long AllFetchBytes = 64 << 20;
    private const long MaxFetchBytes = 16 << 20;
    private const long MinFetchBytes = 256 << 10;

    private static readonly TimeSpan BusyPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan IdlePause = TimeSpan.FromSeconds(10);

    private readonly AsyncLock _turn = new();
    private readonly Dictionary<LocalSource, CancellationTokenSource> _running = [];
    private volatile LocalSource[] _sources = [];
    private volatile string? _error;

    public IReadOnlyList<SourceMetrics> GetMetrics() => [.. _sources.Select(source => source.ToMetrics(_error))];

    public async ValueTask<TimeSpan?> StepAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RefreshAsync(cancellationToken);
            _error = null;
            return _sources.Length == 0 ? IdlePause : BusyPause;
        }
        catch (TableException failure)
        {
            _error = failure.Message;
            throw;
        }
    }

    /// <summary>Applies the stored definitions and the other nodes' reports, and returns all sources.</summary>
    public async Task<IReadOnlyList<LocalSource>> RefreshAsync(CancellationToken cancellationToken)
    {
        using AsyncLock.Holder turn = await _turn.AcquireAsync(cancellationToken);
        LocalSource[] sources = [.. (await parts.Catalog.ListAsync(cancellationToken)).Select(FindOrCreate)];
        if (sources.Length == 0 && _sources.Length == 0)
        {
            return [];
        }

        foreach (LocalSource source in sources)
        {
            source.Address ??= await parts.Catalog.TryUnsealAsync(source.Definition, cancellationToken);
        }

        ConsumerReport[] own = [.. sources.Where(each => each.Address is not null).Select(each => each.ToReport())];

        // A node of a store can decrypt only that store's own sources, so these continue in a restored bucket.
        bool rests = (own.Length == 0 || parts.Core.Parts.AskNodesAsync is null)
            && await parts.Core.Home.IsCopyAsync(cancellationToken);
        List<ConsumerReport> reports = rests ? [] : await ConsumerReports.ExchangeAsync(parts.Core, own, cancellationToken);
        foreach (LocalSource former in rests ? _sources : _sources.Except(sources))
        {
            if (_running.Remove(former, out CancellationTokenSource? stop))
            {
                stop.Cancel();
                stop.Dispose();
            }
        }

        foreach (LocalSource source in sources)
        {
            long share = parts.Core.Parts.Memory.ScaleCache(AllFetchBytes) / sources.Length;
            source.FetchBytes = Math.Clamp(share, MinFetchBytes, MaxFetchBytes);
            source.MemoryBytes = parts.Core.Parts.Memory.Limit.Bytes / sources.Length;
            source.Assignment = new PartitionAssignment(source.Definition.Name, reports);
            if (!rests && source.Address is { } address && !_running.ContainsKey(source))
            {
                await StartAsync(source, address);
            }
        }

        _sources = sources;
        return sources;
    }

    private LocalSource FindOrCreate(SourceDefinition definition)
    {
        LocalSource? known = Array.Find(_sources, source => source.Definition.Name == definition.Name);
        if (known?.Definition.Revision == definition.Revision)
        {
            return known;
        }

        if (definition.Stop is { } stop)
        {
            parts.Core.Events.OnWarned($"The Kafka source {definition.Name} has stopped. {stop}");
        }

        return new LocalSource(parts.Core, definition, known?.Counters ?? new());
    }

    private async Task StartAsync(LocalSource source, TopicAddress address)
    {
        ITopicReader reader;
        try
        {
            reader = parts.Catalog.Environment.OpenTopic(address);
        }
        catch (TableException failure)
        {
            source.IsConnected = false;
            source.NoteOutcome(failure);
            return;
        }

        source.Reader = reader;
        _running[source] = new CancellationTokenSource();
        CancellationToken replaced = _running[source].Token;
        if (!background.Start(ConsumeAsync))
        {
            await reader.DisposeAsync();
        }

        async Task ConsumeAsync(CancellationToken stopping)
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(replaced, stopping);
            try
            {
                await new SourceConsumer(parts, source, reader).RunAsync(either.Token);
            }
            catch (Exception) when (either.IsCancellationRequested)
            {
                // An interrupted round may fail in any way. The next consumer continues from the table's offsets.
                source.Reader = null;
                await reader.DisposeAsync();
            }
        }
    }
}
