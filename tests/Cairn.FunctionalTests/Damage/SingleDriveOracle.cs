using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Cairn.FunctionalTests.Damage;

/// <summary>A single drive never returns a wrong byte, and loses only the records in the damaged range.</summary>
/// <remarks>
/// Steps: (1) the node starts on the damaged drive, or refuses to. It may fail requests, but must not call an intact record missing
/// or return an earlier state of it. With one damaged block, it must serve all other records and accept writes, and report the lost
/// ones as damaged. (2) If anything was not served, the operator runs <c>cairn drive repair</c>. (3) The node then serves all intact
/// records and accepts writes, and a loss has not been silent.
/// Not checked: an object is excused if the record of its bucket is lost, and a user if that of its policy is.
/// </remarks>
internal sealed class SingleDriveOracle(Trial trial, FileDamage? damage)
{
    private const int FindingsExitCode = 4;

    private readonly HashSet<StoredRecord> _reached = [.. damage?.FindRecords(trial.Store.Contents.Records) ?? []];

    private bool NeedsNoCommand => damage?.File.Kind.Role switch
    {
        FileRole.Bookkeeping or FileRole.Log => false,
        FileRole.Table or FileRole.Pack => damage.IsOfOneBlock,
        _ => true,
    };

    /// <summary>The end of a log that is cut off or zeroed looks like a write that the kill has interrupted.</summary>
    private bool MayLookLikeCrash => damage is { File.Kind.Role: FileRole.Log, Content: { } content }
        && damage.File.Content.AsSpan().StartsWith(content.AsSpan().TrimEnd((byte)0));

    public async Task CheckAsync()
    {
        bool isReported = true;
        await using (RunningNode? node = NeedsNoCommand ? await trial.StartAsync() : await trial.TryStartAsync()) // (1)
        {
            if (node is not null)
            {
                Dictionary<Probe, Outcome> lacking = await trial.ReadAsync(node, "After the start", GetWorstBeforeRepair);
                isReported = lacking.ContainsValue(Outcome.Failed) || await node.FindAilmentAsync() is not null;
                if (NeedsNoCommand || lacking.Count == 0)
                {
                    await ReplaceLostKeysAsync(node, lacking.Keys);
                    await trial.WriteNewBucketAsync(node, "before-repair");
                    await trial.ReadAsync(node, "After new writes", GetWorstBeforeRepair);
                }

                if (lacking.Count == 0)
                {
                    return;
                }
            }
        }

        isReported |= await RepairAsync() == FindingsExitCode; // (2)
        await using RunningNode repaired = await trial.StartAsync(); // (3)
        await trial.WriteNewBucketAsync(repaired, "after-repair");
        Dictionary<Probe, Outcome> lost =
            await trial.ReadAsync(repaired, "After the repair", probe => IsReached(probe) ? Outcome.Outdated : Outcome.Right);
        Assert.True(lost.Count == 0 || isReported || MayLookLikeCrash, $"{lost.Count} reads have changed, but nothing reported a loss.");
    }

    private bool IsReached(Probe probe) => _reached.Contains(probe.Record) || (probe.Record.Owner is { } owner && _reached.Contains(owner));

    private Outcome GetWorstBeforeRepair(Probe probe)
    {
        if (!IsReached(probe))
        {
            return NeedsNoCommand ? Outcome.Right : Outcome.Failed;
        }

        return NeedsNoCommand && !probe.IsListing ? Outcome.Failed : Outcome.Outdated;
    }

    private async Task ReplaceLostKeysAsync(RunningNode node, IEnumerable<Probe> lacking)
    {
        StoredRecord bucket = trial.Store.Contents.Plain;
        StoredRecord[] keys = [.. lacking.Select(probe => probe.Record).Where(record => record.Owner == bucket).Distinct()];
        if (keys.Length > 0 && !_reached.Contains(bucket))
        {
            await trial.WriteAsync(node, bucket.Name, keys[0].Name, [1, 2, 3]);
            await trial.WriteAsync(node, bucket.Name, keys[^1].Name, content: null);
        }
    }

    private async Task<int> RepairAsync()
    {
        using Process process = trial.Store.Folder.StartProcess("drive", "repair");
        try
        {
            process.StandardInput.Close();
            string[] output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync())
                .WaitAsync(2 * Waiting.Limit);
            await process.WaitForExitAsync();
            trial.Transcript.Add(LogLevel.Warning, $"cairn drive repair: {string.Concat(output)}");
            Assert.True(process.ExitCode is 0 or FindingsExitCode, $"'cairn drive repair' exits with {process.ExitCode}.");
            return process.ExitCode;
        }
        finally
        {
            process.Kill();
        }
    }
}
