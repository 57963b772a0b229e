namespace Cairn.SystemTests.Chaos;

/// <summary>Faults of one drive, or of all drives of a node.</summary>
internal static class DriveFaults
{
    // Long enough for new keys to be written, and for the drives to purge the tombstones of older keys.
    private static readonly TimeSpan SnapshotAge = TimeSpan.FromSeconds(25);

    public static Task UseUpBytesAsync(ChaosStrike strike) => UseUpAsync(strike, drive => drive.UseUpBytes());

    public static Task UseUpInodesAsync(ChaosStrike strike) => UseUpAsync(strike, drive => drive.UseUpInodes());

    public static async Task HangAsync(ChaosStrike strike)
    {
        ChaosDrive drive = PickDrive(strike);
        await drive.Device.FreezeAsync();
        await strike.ExpectReportAsync(strike.Cluster.Nodes);
        await strike.HoldAsync();
        await drive.Device.ThawAsync();
    }

    public static Task WipeDriveAsync(ChaosStrike strike) => WipeAsync(strike, [PickDrive(strike)]);

    public static Task WipeNodeAsync(ChaosStrike strike) => WipeAsync(strike, strike.Victim.ActiveDrives);

    public static Task RestoreDriveAsync(ChaosStrike strike) => RestoreAsync(strike, [PickDrive(strike)], files: []);

    /// <summary>The node's own files go back in time too, so it cannot detect the restore by itself.</summary>
    public static Task RestoreNodeAsync(ChaosStrike strike) =>
        RestoreAsync(strike, strike.Victim.Drives, Directory.GetFiles(strike.Victim.Process.HomeFolder));

    private static ChaosDrive PickDrive(ChaosStrike strike) => strike.Pick(strike.Victim.ActiveDrives);

    private static async Task UseUpAsync(ChaosStrike strike, Action<ChaosDrive> useUp)
    {
        ChaosDrive drive = PickDrive(strike);
        useUp(drive);
        await strike.ExpectReportAsync(strike.Cluster.Nodes);
        await strike.HoldAsync();
        drive.RemoveBallast();
    }

    private static async Task WipeAsync(ChaosStrike strike, ChaosDrive[] drives)
    {
        await strike.Victim.KillAsync();
        await Task.WhenAll(drives.Select(drive => drive.WipeAsync()));
        strike.Victim.Launch();

        // The victim is no witness, because the rebuild may end soon after it begins to serve.
        await strike.ExpectReportAsync(strike.Others);
        await strike.HoldAsync();
    }

    /// <remarks>There is no second fault, because only the other nodes know that the drives are stale.</remarks>
    private static async Task RestoreAsync(ChaosStrike strike, IReadOnlyList<ChaosDrive> drives, string[] files)
    {
        // The node keeps running, as it does when a hypervisor takes a snapshot.
        await Task.WhenAll(drives.Select(drive => drive.Device.FreezeAsync()));
        Dictionary<string, byte[]> savedFiles = files.ToDictionary(path => path, File.ReadAllBytes);
        await Task.WhenAll(drives.Select(drive => drive.Device.KeepDeviceAsync()));
        await Task.WhenAll(drives.Select(drive => drive.Device.ThawAsync()));
        await Task.Delay(SnapshotAge);

        await strike.Victim.KillAsync();
        await Task.WhenAll(drives.Select(drive => drive.Device.ReturnToKeptDeviceAsync()));
        foreach ((string path, byte[] content) in savedFiles)
        {
            await File.WriteAllBytesAsync(path, content);
        }

        strike.Victim.Launch();
    }
}
