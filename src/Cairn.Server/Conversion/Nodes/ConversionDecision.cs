using System.Security.Cryptography;
using System.Text;
using static Cairn.Server.Options.ConversionSettings;

namespace Cairn.Server.Conversion.Nodes;

/// <summary>A node's next step, which follows from the reports of all nodes alone.</summary>
/// <remarks>
/// Invariants: a copy is begun, resumed or deleted only if every node reports that it has no result. A result becomes final only
/// when every node has it. A store that may have served clients is therefore never converted again.
/// See: docs/design/conversion.md.
/// </remarks>
internal sealed record ConversionDecision(ConversionStep Step, string Reason = "")
{
    /// <summary>The record to write. A new attempt of the worker has no ID yet.</summary>
    public ConversionRecord? Record { get; private init; }

    /// <param name="nodes">All nodes, with the worker first.</param>
    /// <param name="own">The deciding node, which is one of them.</param>
    public static ConversionDecision Make(IReadOnlyList<NodeResponse> nodes, NodeResponse own)
    {
        NodeReport[] reports = [.. nodes.Select(node => node.Report).OfType<NodeReport>()];
        if (reports.Select(report => report.Result).OfType<ConversionRecord>().MinBy(result => result.IsPending) is { } result)
        {
            return DecideOnResult(nodes, own, result);
        }

        if (nodes[0].Report is { Failure: { } failure } failed)
        {
            return new(failed.IsIncomplete ? ConversionStep.FailIncomplete : ConversionStep.Fail, $"{nodes[0].Node} reports: {failure}");
        }

        if (reports.All(report => report is { HasMinio: false, Attempt: null, HasStore: false })
            && (reports.Length == nodes.Count || nodes.Any(node => node.IsOrdinary)))
        {
            return new(ConversionStep.Skip);
        }

        return FindMissing(nodes, own) ?? FindMismatch(nodes, own) ?? DecideOnAttempt(nodes, own);
    }

    private static ConversionDecision DecideOnResult(IReadOnlyList<NodeResponse> nodes, NodeResponse own, ConversionRecord result)
    {
        if (!result.IsPending || nodes.All(node => node.Report?.Result is not null))
        {
            return new(ConversionStep.Finish) { Record = result with { IsPending = false } };
        }

        if (own.Report!.Result is null)
        {
            return new(ConversionStep.Accept) { Record = result };
        }

        return FindMissing(nodes, own) ?? WaitFor(nodes.Where(node => node.Report!.Result is null), "to record the result");
    }

    private static ConversionDecision? FindMissing(IReadOnlyList<NodeResponse> nodes, NodeResponse own)
    {
        if (nodes.Any(node => node.IsOrdinary))
        {
            return WaitFor(
                nodes.Where(node => node.IsOrdinary),
                $"to take part instead of running an ordinary store. If that store has no data, empty its drives and set {Variable}=on");
        }

        NodeResponse[] missing = [.. nodes.Where(node => node.Report is null)];
        if (missing.Length == 0)
        {
            return null;
        }

        string cause = missing.FirstOrDefault(node => node.Problem is not null) is { } first ? $" ({first.Node}: {first.Problem})" : "";
        bool hasBegun = own.Report is not { Attempt: null, Result: null };
        return WaitFor(missing, (hasBegun ? "to respond" : $"to run Cairn with {Variable}=on") + cause);
    }

    private static ConversionDecision? FindMismatch(IReadOnlyList<NodeResponse> nodes, NodeResponse own)
    {
        NodeResponse[] different = [.. nodes.Where(node => node.Report!.Settings != own.Report!.Settings)];
        if (different.Length > 0)
        {
            return WaitFor(different, "to have the same endpoints, root credential, KMS key and parity as this node");
        }

        if (!nodes.Any(node => node.Report!.HasMinio))
        {
            return new(ConversionStep.Fail, "The conversion is unfinished, but MinIO's files are missing. Mount MinIO's drives.");
        }

        // Folders that should be mount points would fill the file system below them.
        if (nodes.Any(node => node.Report!.HasMounts)
            && nodes.FirstOrDefault(node => node.Report is { HasMinio: false, HasMounts: false }) is { } unmounted)
        {
            return new(ConversionStep.Fail, $"No drive is mounted on {unmounted.Node}. Mount MinIO's drives or empty replacements.");
        }

        return null;
    }

    private static ConversionDecision DecideOnAttempt(IReadOnlyList<NodeResponse> nodes, NodeResponse own)
    {
        NodeReport worker = nodes[0].Report!;
        string inputs = System.Convert.ToHexStringLower(SHA256.HashData(
            Encoding.UTF8.GetBytes(string.Join('\n', nodes.Select(node => node.Report!.Files).Append(worker.Settings)))));
        ConversionRecord record = new() { Version = ConversionRecord.CurrentVersion, Finished = null, Inputs = inputs };
        NodeResponse[] behind = [.. nodes.Where(node => node.Report!.Attempt != worker.Attempt)];

        // The worker opens the store only when all nodes have the attempt. A node that lacks it afterwards has lost part of the copy.
        if (worker.Attempt is null || worker.Inputs != inputs || (worker.HasStore && behind.Length > 0))
        {
            return own == nodes[0] ? new(ConversionStep.Begin) { Record = record } : WaitFor([nodes[0]], "to begin");
        }

        if (behind.Contains(own))
        {
            return new(ConversionStep.Begin) { Record = record with { Attempt = worker.Attempt } };
        }

        return behind.Length > 0 ? WaitFor(behind, "to begin") : new(ConversionStep.Convert);
    }

    private static ConversionDecision WaitFor(IEnumerable<NodeResponse> nodes, string purpose) =>
        new(ConversionStep.Wait, $"It is waiting for {string.Join(", ", nodes.Select(node => node.Node))} {purpose}.");
}
