using Cairn.Admin.Calls;
using Cairn.Admin.Doctor;
using Cairn.Admin.Live;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Objects;
using Cairn.Objects.Safety;
using Cairn.Telemetry;

namespace Cairn.Admin.Operations;

/// <summary>Gathers the facts for the verdict. The admin API, the console, the doctor and the metrics all get it from here.</summary>
/// <remarks>
/// Purpose: every node asks all nodes the same questions, so all of them reach the same verdict.
/// Failure: whatever does not respond within a few seconds is reported as unknown. Concurrency: any caller.
/// </remarks>
public static class VerdictSource
{
    /// <summary>Reads this node's metrics together with the verdict. Callers within a second share one verdict.</summary>
    public static async Task<MetricReading> ReadWithMetricsAsync(
        AdminServices services, TimeProvider time, CancellationToken cancellationToken)
    {
        Task<VerdictReport> verdict =
            services.Verdicts.GetAsync(() => ReadAsync(services, time, CancellationToken.None), time, cancellationToken);
        MetricReading reading = await services.Metrics.ReadAsync(cancellationToken);
        return reading with { Verdict = await verdict };
    }

    internal static async Task<VerdictReport> ReadAsync(AdminServices services, TimeProvider time, CancellationToken cancellationToken)
    {
        Task<StoreSafety> safety = services.Store.Safety.ReadAsync(services.Questions, cancellationToken);
        Task<NodeAnswers<NodeAdvice>> nodes =
            Topics.Advice.AskAsync(services.Questions, new NoFields(), LiveLimits.AnswerTime, onlyNode: null, cancellationToken);
        MetricReading reading = await services.Metrics.ReadAsync(cancellationToken);
        (BackupReport? backup, IReadOnlyList<Advice> advice) = await TryFindSharedAsync(reading, services, time, cancellationToken);
        VerdictFacts facts = new(await safety, await nodes, services.Cluster.Create([services.Jobs.Own], reading.Readiness).Nodes)
        {
            StoreAdvice = [.. await FindLostAsync(await safety, services, time, cancellationToken), .. advice],
            Backup = backup,
            UnsupportedNodes = [.. services.Questions.GetUnsupported()],
        };
        return ClusterVerdict.Of(facts, time.GetUtcNow());
    }

    private static async Task<IEnumerable<Advice>> FindLostAsync(
        StoreSafety safety, AdminServices services, TimeProvider time, CancellationToken cancellationToken)
    {
        // A node whose drives list a lost version or an unproven range reports damage.
        if (!safety.IsHealing)
        {
            return [];
        }

        try
        {
            IReadOnlyList<string> names =
                await services.Store.Lost.ReadNamesAsync(LossAdvice.MaxNames + 1, cancellationToken)
                .WaitAsync(LiveLimits.AnswerTime, time, cancellationToken);
            IReadOnlyList<string> ranges = await services.Store.Lost.DescribeUnprovenAsync(LossAdvice.MaxNames, cancellationToken)
                .WaitAsync(LiveLimits.AnswerTime, time, cancellationToken);
            return LossAdvice.Describe(names, areDrivesAbsent: safety.Quorum.AbsentDrives > 0).Concat(LossAdvice.DescribeUnproven(ranges));
        }
        catch (TimeoutException)
        {
            const string Message = "The list of lost versions cannot be read, because a drive did not respond in time.";
            return [new Advice("healing", "Lost versions", Message, ClusterAdvice.Warn)];
        }
    }

    private static async Task<(BackupReport? Backup, IReadOnlyList<Advice> Advice)> TryFindSharedAsync(
        MetricReading reading, AdminServices services, TimeProvider time, CancellationToken cancellationToken)
    {
        string cause;
        try
        {
            return await ServiceAdvice.FindSharedAsync(reading, services, cancellationToken)
                .WaitAsync(LiveLimits.AnswerTime, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            cause = "The drives did not respond in time.";
        }
        catch (Exception failure) when (failure is InvalidDataException or RecordFormatException)
        {
            cause = failure.Message;
        }

        string message = $"The state of backups, replication and event delivery cannot be read. {cause}";
        return (null, [new Advice(SafetyAdvice.Unknown, "Services", message, ClusterAdvice.Warn)]);
    }
}
