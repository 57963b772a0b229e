using System.Diagnostics;
using Cairn.Client.Admin;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Cairn.FunctionalTests.Damage;

/// <summary>A single drive never returns a wrong byte, and loses only the records in the damaged range.</summary>
/// <remarks>
/// Steps: (1) the node starts on the damaged drive, or refuses to. It may fail requests, but must not call an intact record missing
/// or return an earlier state of it. With one damaged block, it must serve all other records and accept writes, and report the lost
/// ones as damaged. (2) If anything was not served, the operator runs <c>cairn drive repair</c>. (3) The node then serves all intact
/// records, and the command has reported any loss. (4) The operator gives up what the node lists as lost. That costs nothing
/// further. A damaged table costs only objects, because buckets, users and settings are stored twice. So does a damaged
/// block of the log, unless it reaches the last batch.
/// Not checked: whether the repair names exactly the records that are lost.
/// </remarks>
internal sealed class SingleDriveOracle(Trial trial, FileDamage? damage)
{
    private const int FindingsExitCode = 4;

    private readonly HashSet<StoredRecord> _reached =
    [
        .. damage?.FindRecords(trial.Store.Contents.Records)
            .Where(record => record.Owner is not null || damage is { SparesCopies: false }) ?? [],
    ];

    private bool NeedsNoCommand => damage?.File.Kind.Role switch
    {
        FileRole.Bookkeeping => false,
        FileRole.Table or FileRole.Pack or FileRole.Log => damage.IsOfOneBlock,
        _ => true,
    };

    public async Task CheckAsync()
    {
        await using (RunningNode? node = NeedsNoCommand ? await trial.StartAsync() : await trial.TryStartAsync()) // (1)
        {
            if (node is not null)
            {
                Dictionary<Probe, Outcome> lacking = await trial.ReadAsync(node, "After the start", GetWorstBeforeRepair);
                if (NeedsNoCommand)
                {
                    await WriteWithoutRepairAsync(node, lacking.Keys);
                }

                if (lacking.Count == 0)
                {
                    await GiveUpAsync(node);
                    await trial.WriteNewBucketAsync(node, "without-repair");
                    await trial.ExpectEverythingAsync(node, "After new writes");
                    return;
                }
            }
        }

        bool isReported = await RepairAsync() == FindingsExitCode; // (2)
        await using RunningNode repaired = await trial.StartAsync();
        Dictionary<Probe, Outcome> lost = await trial.ReadAsync(repaired, "After the repair", GetWorstAfterRepair); // (3)

        // The command repairs the index, and only checks that shard files exist.
        bool mayBeUnnoticed = damage is { File.Kind.Role: FileRole.Shard, Kind: not DamageKind.Delete };
        Assert.True(lost.Count == 0 || isReported || mayBeUnnoticed, $"{lost.Count} reads are not right, but the repair reports no loss.");

        await GiveUpAsync(repaired); // (4)
        await trial.WriteNewBucketAsync(repaired, "after-repair");
        await trial.ReadAsync(repaired, "After giving up", probe => IsReached(probe) ? Outcome.Outdated : Outcome.Right);
    }

    private bool IsReached(Probe probe) => _reached.Contains(probe.Record);

    private Outcome GetWorstBeforeRepair(Probe probe)
    {
        if (IsReached(probe))
        {
            return NeedsNoCommand && !probe.IsListing ? Outcome.Failed : Outcome.Outdated;
        }

        return NeedsNoCommand ? GetWorstAfterRepair(probe) : Outcome.Failed;
    }

    private Outcome GetWorstAfterRepair(Probe probe)
    {
        if (IsReached(probe))
        {
            return Outcome.Outdated;
        }

        // The drive cannot know that a lost block did not hold a key that it finds nowhere else.
        bool mayBeInRange = damage?.File.Kind.Role == FileRole.Table
            && probe is { IsListing: false, Expected.Status: 404, Record.Owner: not null };
        return mayBeInRange ? Outcome.Failed : Outcome.Right;
    }

    private async Task WriteWithoutRepairAsync(RunningNode node, IEnumerable<Probe> lacking)
    {
        StoredRecord bucket = trial.Store.Contents.Plain;
        await trial.WriteNewBucketAsync(node, "while-damaged");
        await trial.WriteNewObjectsAsync(node, bucket.Name);
        if (lacking.Select(probe => probe.Record).Where(record => record.Owner == bucket).ToArray() is [_, ..] keys)
        {
            await trial.WriteAsync(node, bucket.Name, keys[0].Name, [1, 2, 3]);
            await trial.WriteAsync(node, bucket.Name, keys[^1].Name, content: null);
        }
    }

    private static Task GiveUpAsync(RunningNode node) => Waiting.UntilAsync(async () =>
    {
        Reply reply = await StoreClient.CatchAsync(async () =>
        {
            // Object lock keeps a version even if its shard is lost.
            LostReport report = await node.Client.Admin.ListLostAsync(from: "", default);
            HashSet<string> ids =
                [.. report.Versions.Where(entry => entry is not { IsLocked: true, State: "lost" }).Select(entry => entry.Id)];
            foreach (string id in ids)
            {
                await node.Client.Admin.GiveUpLostAsync(id, isForced: true, default);
            }

            return Reply.Of($"{ids.Count} left");
        });
        return reply.Summary == "0 left" ? null : $"What is lost cannot be given up: {reply}";
    });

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
