using Cairn.Tables.Catalog;
using Cairn.Tables.Storage;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Streaming;

/// <summary>Manages the sources, which read Kafka topics into tables. The caller checks permissions.</summary>
/// <remarks>See: docs/design/kafka.md.</remarks>
public sealed class TableSources
{
    private readonly SourceParts _parts;
    private readonly SourceSupervisor _supervisor;

    internal TableSources(SourceParts parts, SourceSupervisor supervisor)
    {
        _parts = parts;
        _supervisor = supervisor;
    }

    /// <summary>Creates a source, or replaces its connection settings and its mapping.</summary>
    public async Task<SourceReceipt> PutAsync(SourceRequest request, CancellationToken cancellationToken)
    {
        SourceReceipt receipt = await new SourceSetup(_parts).PutAsync(request, cancellationToken);
        await _supervisor.RefreshAsync(cancellationToken);
        return receipt;
    }

    /// <summary>Pauses a source. Messages that a node is already writing may still arrive.</summary>
    public Task PauseAsync(string name, CancellationToken cancellationToken) =>
        ChangeAsync(name, source => source with { IsPaused = true }, cancellationToken);

    /// <summary>Removes a source. Its table keeps the rows and the offsets.</summary>
    public Task RemoveAsync(string name, CancellationToken cancellationToken) =>
        ChangeAsync(name, _ => null, cancellationToken);

    /// <summary>Resumes a source. The start applies only to partitions whose messages are lost.</summary>
    /// <returns>A message for the user.</returns>
    public async Task<string> ResumeAsync(string name, string? start, CancellationToken cancellationToken)
    {
        SourceDefinition source = await _parts.Catalog.ReadAsync(name, cancellationToken);
        await _parts.LanesOf(source).ReadTableAsync(cancellationToken);
        await _parts.Core.Home.ClaimAsync(cancellationToken);
        int moved = 0;
        if (source.Stop is not null || start is not null)
        {
            moved = await LossRecovery.MoveAsync(_parts, source, start, cancellationToken);
        }

        // A stop that came later has not been dealt with.
        await ChangeAsync(name, present => present with
        {
            IsPaused = false,
            Stop = present.Stop == source.Stop ? null : present.Stop,
        }, cancellationToken);
        return $"The source {name} was resumed." + moved switch
        {
            0 => start is null ? "" : " The start was ignored, because every partition can continue at its offset.",
            1 => $" One partition continues with the start '{start}'.",
            _ => $" {moved} partitions continue with the start '{start}'.",
        };
    }

    public async Task<IReadOnlyList<SourceStatus>> ListAsync(CancellationToken cancellationToken) =>
        await StoreCalls.MapAsync(
            await _supervisor.RefreshAsync(cancellationToken),
            source => ReadStatusAsync(source, cancellationToken),
            atOnce: TableLimits.Sources);

    public async Task<SourceStatus> DescribeAsync(string name, CancellationToken cancellationToken)
    {
        IReadOnlyList<LocalSource> all = await _supervisor.RefreshAsync(cancellationToken);
        return await ReadStatusAsync(
            all.FirstOrDefault(source => source.Definition.Name == name) ?? throw SourceCatalog.NotFound(name),
            cancellationToken);
    }

    public IReadOnlyList<SourceMetrics> GetMetrics() => _supervisor.GetMetrics();

    /// <summary>A status does not wait for brokers that are known to be unreachable.</summary>
    private static async Task<(TopicDescription? Topic, string? Error)> AskBrokersAsync(
        LocalSource local, CancellationToken cancellationToken)
    {
        if (local is not { IsConnected: true, Reader: { } reader })
        {
            return (null, local.Obstacle ?? local.Error);
        }

        try
        {
            return (await reader.DescribeAsync(cancellationToken), null);
        }
        catch (TableException failure)
        {
            return (null, failure.Message);
        }
    }

    private async Task ChangeAsync(
        string name, Func<SourceDefinition, SourceDefinition?> change, CancellationToken cancellationToken)
    {
        await _parts.Catalog.ReadAsync(name, cancellationToken);
        await _parts.Catalog.ChangeAsync(
            name, (present, _) => present is null ? null : change(present), cancellationToken);
        await _supervisor.RefreshAsync(cancellationToken);
    }

    private async Task<SourceStatus> ReadStatusAsync(LocalSource local, CancellationToken cancellationToken)
    {
        SourceDefinition source = local.Definition;
        string rejected = RejectedMessages.NameFor(TableName.Parse(source.Table));
        SourceStatus status = new(source.Name, source.Table, rejected, source.Topic, source.Brokers) { Mapping = source.Mapping };
        TableOutline? table;
        List<LanePosition> positions;
        try
        {
            table = await _parts.LanesOf(source).FindTableAsync(cancellationToken);
            positions = await _parts.LanesOf(source).ReadAsync(cancellationToken);
        }
        catch (TableException failure) when (failure.Error == TableError.Damaged)
        {
            return status with { State = SourceState.Failing, Error = failure.Message };
        }

        status = status with
        {
            Rows = positions.Sum(position => position.Offset.Rows),
            Rejected = positions.Sum(position => position.Offset.Rejected),
            Misfits = positions.Sum(position => position.Offset.Misfits),
            MisfitExample = positions.MaxBy(position => position.Offset.Misfits)?.Offset.LastMisfit,
        };
        if (table is null)
        {
            return status with { State = SourceState.Stopped, Error = TopicLanes.Dropped };
        }

        (TopicDescription? topic, string? ownError) = await AskBrokersAsync(local, cancellationToken);
        string? error = source.Stop ?? local.Assignment.Reports
            .Where(report => report.Revision == source.Revision && report.Error is not null)
            .Select(report => $"Node {report.Node}: {report.Error}")
            .FirstOrDefault(ownError);
        List<PartitionStatus> partitions = positions.ConvertAll(position => new PartitionStatus(
            position.Partition,
            local.Assignment.FindNode(position.Partition),
            position.Offset.Next,
            TopicCheck.ComputeLag(topic, position)));
        for (int added = positions.Count; added < topic?.Partitions.Count; added++)
        {
            partitions.Add(new PartitionStatus(added, null, 0, topic.Partitions[added]?.HighWatermark));
        }

        string?[] warnings =
        [
            error is null ? OpenTransactions.Describe(topic, positions) : null,
            table.IsExact ? null : table.Settings.WarnOfColumns(table.ColumnCount),
        ];
        return status with
        {
            Table = table.Name.ToString(),
            RejectedTable = RejectedMessages.NameFor(table.Name),
            State = source.ComputeState(hasTable: true, error),
            Error = error,
            Warning = warnings.Any(text => text is not null) ? string.Join(' ', warnings.OfType<string>()) : null,
            Lag = TopicCheck.SumLags(partitions.Select(partition => partition.Lag)),
            Partitions = partitions,
        };
    }
}
