using System.Runtime.InteropServices;
using Cairn.Primitives.Resources;
using Cairn.Tables;
using Cairn.Tables.Log;
using Cairn.Tables.Service;
using Cairn.Tables.Streaming;
using Cairn.TablesApi.Configuration;
using Cairn.TablesApi.Contracts;
using Cairn.TablesApi.Metrics;

namespace Cairn.TablesApi.Calls;

/// <summary>What a node says of itself.</summary>
internal sealed class NodeCalls(TableService service, ServiceModel model, NodeHealth health, TableMetrics metrics)
{
    public const string Healthy = "healthy";

    public const string OpenWarning = "No API key is required: anyone who can reach this node can read, change and drop all tables. "
        + "To require one, add MINIODB_SERVER_API_KEYS=<a long random key> to the environment, or server.api_keys to the YAML file.";

    public static string Version { get; } = typeof(NodeCalls).Assembly.GetName().Version!.ToString(3);

    public async Task<Answers.Health> CheckAsync()
    {
        string? problem = await health.FindProblemAsync();
        Dictionary<string, string> details = new()
        {
            ["node"] = problem is "starting" or "leaving" ? problem : "serving",
            ["minio"] = problem is null ? Healthy : problem == "unreachable" ? problem : "unknown",
        };

        // The node stays healthy, because it still serves, and a restart would not help. Anybody may read this, so no table is named.
        foreach (IGrouping<string, StuckTable> step in service.Stuck.GroupBy(table => table.Step))
        {
            details[step.Key] = $"failing: {string.Join(", ", step.Select(table => table.Cause).Distinct().Order(StringComparer.Ordinal))}";
        }

        foreach (ResourceShortage shortage in health.FindShortages().OrderBy(found => found.IsExhausted))
        {
            details[shortage.Resource] = shortage.IsExhausted ? "exhausted" : "low";
        }

        return new(problem is null ? Healthy : "unhealthy", DateTimeOffset.UtcNow, Version, details);
    }

    public async Task<Answers.Status> ReadStatusAsync(CancellationToken cancellationToken)
    {
        Answers.Node[] nodes =
        [
            .. (await service.ListNodesAsync(cancellationToken)).Select(node => new Answers.Node(
                node.Id, node.IsRunning ? "running" : "stopped", "primary", node.Address, node.LastSeen.ToUnixTimeSeconds())),
        ];
        LogBacklog log = service.Backlog;
        string[] shortages = [.. health.FindShortages().Select(shortage => shortage.Message)];
        return new(DateTimeOffset.UtcNow, nodes, nodes.Length, model.IsOpen ? [OpenWarning, .. shortages] : shortages)
        {
            BufferStats = new()
            {
                ["tables"] = log.Tables, ["objects"] = log.Objects, ["size_bytes"] = log.SizeBytes, ["rows"] = log.Rows,
                ["pending_writes"] = metrics.PendingRows,
            },
            RedisStats = [],
            MinioStats = metrics.SummarizeStore(),
        };
    }

    public async Task<Answers.Status> ReadStatusWithSourcesAsync(CancellationToken cancellationToken)
    {
        Answers.Status status = await ReadStatusAsync(cancellationToken);
        try
        {
            IReadOnlyList<SourceStatus> sources = await service.Sources.ListAsync(cancellationToken);
            return sources.Count == 0 ? status : status with { Sources = sources };
        }
        catch (TableException failure)
        {
            string warning = $"The state of the Kafka sources cannot be read. {failure.Message}";
            return status with { Warnings = [.. status.Warnings, warning] };
        }
    }

    /// <summary>Returns what the verdict and the doctor report about this node's tables, or null.</summary>
    public async Task<string?> FindProblemAsync()
    {
        if (await health.FindProblemAsync() == "unreachable")
        {
            return "The tables bucket cannot be read, so all requests for tables fail. "
                + "See this node's log for the cause.";
        }

        // These messages name no table or source, because their reader may have no permission on tables.
        if (service.Stuck is [var stuck, ..])
        {
            return $"The {stuck.Step} of a table keeps failing (cause: {stuck.Cause}). See this node's log for the table and the error.";
        }

        return service.Sources.GetMetrics().Any(source => source.State is SourceState.Failing or SourceState.Stopped)
            ? "A Kafka source is failing or has stopped. See 'cairn sql source list'."
            : null;
    }

    public Answers.Figures GetFigures() => new(
        DateTimeOffset.UtcNow,
        metrics.Summarize(),
        new()
        {
            ["memory_bytes"] = Environment.WorkingSet,
            ["cpu_milliseconds"] = (long)Environment.CpuUsage.TotalTime.TotalMilliseconds,
            ["uptime_seconds"] = (long)metrics.Uptime.TotalSeconds,
        },
        new() { ["node_id"] = model.Tables.NodeId, ["version"] = Version, ["platform"] = RuntimeInformation.RuntimeIdentifier });
}
