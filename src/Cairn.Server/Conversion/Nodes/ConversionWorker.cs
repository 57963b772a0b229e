using System.Runtime.ExceptionServices;
using Cairn.Cluster.Topology;
using Cairn.Migration.Runs;
using Cairn.MinioDrives;
using Cairn.Primitives.Codecs;
using Cairn.Server.Composition;
using Cairn.Server.Conversion.Files;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Conversion.Nodes;

/// <summary>Copies MinIO's data from the drives of all nodes into the store. It runs on one node.</summary>
/// <remarks>
/// Failure: reads wait for an unreachable node, but writes can fail without it. A pass that has problems therefore counts only if all
/// nodes ran throughout. Otherwise, it is repeated, and skips what is already copied.
/// </remarks>
internal sealed class ConversionWorker(
    ConversionRun run, ConversionLinks links, string attempt, IReadOnlyList<Endpoint> drives, ILogger logger)
{
    /// <summary>Returns the pending result, after every node has confirmed that MinIO's files are unchanged.</summary>
    /// <exception cref="IOException">The conversion cannot continue without the operator.</exception>
    public async Task<ConversionRecord> RunAsync(Node node, CancellationToken stop)
    {
        while (true)
        {
            NodeResponse[] before = await links.PollAsync(stop);
            if (before.Any(other => other.Report?.Run is null || other.Report.Attempt != attempt)
                || node.Parts.Cluster.Questions!.GetDisconnected().Any())
            {
                await Task.Delay(ConversionLinks.PollPeriod, stop);
                continue;
            }

            int interruptions = links.Interruptions;
            bool allowsPartial = before.All(other => other.Report!.AllowsPartial);
            (MigrationReport Report, IReadOnlyList<string> Buckets)? copy = null;
            Exception? failure = null;
            try
            {
                copy = await Task.Run(() => CopyAsync(node, allowsPartial, stop), stop);
            }
            catch (Exception caught) when (caught is IOException or InvalidDataException)
            {
                failure = caught;
            }

            NodeResponse[] after = await links.PollAsync(stop);
            bool wasInterrupted = links.Interruptions != interruptions
                || !before.Select(other => other.Report?.Run).SequenceEqual(after.Select(other => other.Report?.Run));
            if (copy is not { Report.IsComplete: true } && wasInterrupted)
            {
                ConversionLog.Warning(logger, "A node was unreachable, which may have caused problems. The conversion tries again.");
            }
            else if (copy is not var (report, buckets))
            {
                ExceptionDispatchInfo.Throw(failure!);
            }
            else
            {
                ConversionRun.Show(node, $"{ConversionRun.Reason} All nodes are checking that MinIO's files are unchanged.", logger);
                await CallAllAsync(ConversionCall.CheckUnchanged, [], stop);
                return run.Conclude(report, allowsPartial) with { Attempt = attempt, Buckets = buckets, IsPending = true };
            }
        }
    }

    private async Task<(MigrationReport Report, IReadOnlyList<string> Buckets)> CopyAsync(
        Node node, bool allowsPartial, CancellationToken stop)
    {
        ClusterFiles files = new(drives, (other, call, request) => links.CallAsync(other, attempt, call, request, stop));
        MinioDriveSource source = run.OpenSource([.. drives.Select(drive => drive.ToString())], files);
        return (await run.MigrateAsync(source, node, allowsPartial, CheckSpace, stop), source.BucketFolders);

        void CheckSpace(MigrationPlan plan)
        {
            ByteWriter writer = new([], canGrow: true);
            writer.Number(plan.VersionsToCopy);
            writer.Number(plan.BytesToCopy);
            CallAllAsync(ConversionCall.CheckSpace, writer.Detach(), stop).GetAwaiter().GetResult();
        }
    }

    private async Task CallAllAsync(ConversionCall call, byte[] request, CancellationToken stop) =>
        await Task.WhenAll(links.Nodes.Select(node => links.CallAsync(node, attempt, call, request, stop)));
}
