using Cairn.Client.Admin;
using Cairn.Drives;
using Cairn.Drives.Mounting;
using Xunit;

namespace Cairn.FunctionalTests.Damage;

/// <summary>With parity, nothing is lost, and the store becomes well without an operator.</summary>
/// <remarks>
/// Steps: (1) the node starts, serves everything and accepts writes; (2) its scrubs come out clean, and the verdict is "well";
/// (3) a verification then has nothing left to repair; (4) an inspection finds the stopped drives intact; (5) after a restart, two
/// drives serve everything alone, and one of them is a drive that was damaged. The last step is omitted for the many
/// files that a drive can do without.
/// </remarks>
internal static class ParityOracle
{
    public static async Task CheckAsync(Trial trial)
    {
        await using (RunningNode node = await trial.StartAsync())
        {
            await trial.ExpectEverythingAsync(node, "After the start"); // (1)
            await trial.WriteNewBucketAsync(node, "after-damage");
            await Waiting.UntilAsync(async () => FindUnscrubbed(trial) is { } obstacle // (2)
                ? $"{obstacle} {await node.FindAilmentAsync()}"
                : await node.FindAilmentAsync());
            await VerifyAsync(node.Client.Admin); // (3)
        }

        foreach (string path in trial.Store.Folder.Drives) // (4)
        {
            await using OfflineDrive drive = await OfflineDrive.OpenAsync(path);
            var report = await drive.InspectAsync(readsShards: true, default);
            Assert.True(
                report.IsWhole,
                $"The verdict was well, but {path} has {report.DamagedRegisters} damaged registers, and these defects: "
                    + string.Join(", ", report.Defects));
        }

        if (trial.Files.All(file => file.File.Kind.Role is not (FileRole.Disposable or FileRole.Secret))) // (5)
        {
            await using RunningNode node = await RunningNode.StartAsync(trial.Store.Folder, trial.Transcript, isHurried: false);
            await Waiting.UntilAsync(node.FindAilmentAsync);
            await RemoveTwoDrivesAsync(trial, node);
            await trial.ExpectEverythingAsync(node, "After healing, with two other drives removed");
        }
    }

    private static string? FindUnscrubbed(Trial trial) => (
        from drive in trial.Store.Folder.Drives
        let last = trial.Transcript.Lines.LastOrDefault(line => line.StartsWith($"Drive {drive}: checked", StringComparison.Ordinal))
        where last?.Contains(" 0 damaged", StringComparison.Ordinal) != true
        select last ?? $"No scrub of {drive} has ended.").FirstOrDefault();

    private static async Task VerifyAsync(AdminClient admin)
    {
        HealReport report = await admin.StartHealAsync(new HealRequest { Verify = true }, default);
        await Waiting.UntilAsync(async () =>
        {
            report = await admin.GetHealAsync(default);
            return report.State == "done" ? null : "The verification does not end.";
        });
        HealNodeReport found = Assert.Single(report.Nodes);
        Assert.True(
            report.IsWhole && found.Repaired == 0,
            $"The verdict was well, but 'heal --verify' repaired {found.Repaired} items and left {found.Unrepaired}: "
                + string.Join(", ", found.UnrepairedObjects.Concat(found.AbsentDrives)));
    }

    private static async Task RemoveTwoDrivesAsync(Trial trial, RunningNode node)
    {
        // If all drives were damaged, those with records stay.
        string[] removed =
        [
            .. trial.Store.Folder.DriveNames
                .OrderBy(name => trial.Files.Where(file => file.File.Place == name).Sum(file => file.File.Kind.HoldsRecords ? 2 : 1))
                .Take(2)
                .Select(name => Path.Combine(trial.Store.Folder.Root, name)),
        ];
        Array.ForEach(removed, path => Directory.Move(path, path + "0"));
        await Waiting.UntilAsync(() =>
        {
            var serving = node.Node.Drives.Bays.Where(bay => removed.Contains(bay.Name) && bay.State != DriveState.Offline).ToList();
            serving.ForEach(bay => bay.Wake());
            return Task.FromResult(serving.Count == 0 ? null : "A removed drive stays online.");
        });
    }
}
