using Cairn.Drives;
using Cairn.Drives.Format;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>What must be true before the format or the index of a closed drive is replaced.</summary>
public sealed class ClosedDriveTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true, false, false, true)]
    [InlineData(false, false, false, false)]
    [InlineData(null, false, false, false)]
    [InlineData(true, true, false, false)]
    [InlineData(true, false, true, false)]
    public async Task An_index_whose_copy_does_not_fit_is_deleted_only_if_it_is_spare(
        bool? isSpare, bool isOnlyDrive, bool wasAccepted, bool isDeleted)
    {
        await using CopiedDrive drive = new(hasWalDirectory: false);
        await drive.ReopenAsync();
        await drive.PutAsync(DriveFixture.Key("key"), DriveFixture.NullEntry(drive.NextBallot(), "value"));
        await drive.StopAsync();
        if (wasAccepted)
        {
            LossMark.Put(Path.Join(drive.Folder, DriveFolders.Index));
            using ScratchDrives scratch = new(0);
            await DriveAcceptance.RunAsync(drive.Folder, scratch.Options);
        }

        using DriveThreads threads = new("test", count: 2, limit: 64);
        using RocksDbEnvironment environment = new(drive.Sizes);
        int copied = 0;
        IndexRepairParts parts = new()
        {
            Drive = DriveProber.Probe(drive.Folder).Format!.Drive,
            Files = new OsDriveFiles(drive.Folder, threads),
            Threads = threads,
            Environment = environment,
            IsThorough = isOnlyDrive,
            IsIndexSpareAsync = isSpare is { } answer ? (_, _) => new(answer) : null,
            OnProgress = _ =>
            {
                if (copied++ == 0)
                {
                    throw new DriveIoException(DriveFault.Full, "The device is full.");
                }
            },
        };

        Exception? failure = await Record.ExceptionAsync(() => IndexRepair.RunAsync(parts, Token));

        Assert.True(isDeleted ? failure is null : failure is DriveIoException { Fault: DriveFault.Full }, $"{failure}");
        await drive.ReopenAsync();
        Assert.Equal(isDeleted ? DriveState.Recovering : DriveState.Online, drive.Drive.State);
        Assert.Equal(isDeleted ? "" : "value", DriveFixture.Show(await drive.ReadAsync(DriveFixture.Key("key"))));
    }

    [Fact]
    public async Task Another_drive_at_the_path_is_neither_formatted_nor_repaired()
    {
        using ScratchDrives scratch = new(2);
        await (await scratch.OpenAsync()).DisposeAsync();
        (string path, DriveFormat other) = (scratch.Paths[0], DriveProber.Probe(scratch.Paths[1]).Format!);
        string[] before = Directory.GetFiles(path, "*", SearchOption.AllDirectories);
        using RocksDbEnvironment environment = new(scratch.Options.Index);

        await Assert.ThrowsAsync<DriveIoException>(
            async () => await OsDriveMount.FormatAsync(path, other, isRecovering: false, environment, scratch.Options));
        await Assert.ThrowsAsync<DriveIoException>(
            async () => await OsDriveMount.RepairIndexAsync(path, other, environment, scratch.Options, bay: null, Token));

        Assert.Equal(before, Directory.GetFiles(path, "*", SearchOption.AllDirectories));
    }

    [Theory]
    [InlineData("complete", true)]
    [InlineData("one path is unknown", false)]
    [InlineData("another path is remembered too", false)]
    [InlineData("two stores", false)]
    public async Task Lost_formats_are_restored_only_from_a_complete_record_of_the_drives(string record, bool isRestored)
    {
        using ScratchDrives scratch = new(2);
        await (await scratch.OpenAsync()).DisposeAsync();
        DriveFormat[] formats = [.. scratch.Paths.Select(path => DriveProber.Probe(path).Format!)];
        Dictionary<string, RememberedDrive> remembered = scratch.Paths.Zip(formats)
            .ToDictionary(pair => pair.First, pair => new RememberedDrive(pair.Second.Deployment, pair.Second.Drive, null));
        RememberedDrive last = remembered[scratch.Paths[1]];
        remembered.Remove(record == "one path is unknown" ? scratch.Paths[1] : "");
        if (record is "two stores" or "another path is remembered too")
        {
            remembered[scratch.Paths[1]] = record == "two stores" ? last with { Deployment = new DeploymentId(Guid.AllBitsSet) } : last;
            remembered["/elsewhere"] = last with { Drive = new DriveId(Guid.AllBitsSet) };
        }

        Array.ForEach(Directory.GetFiles(scratch.Root, DriveFormat.FileName + "*", SearchOption.AllDirectories), File.Delete);

        DriveProbe[] probes = await FormatRecovery.RunAsync(
            [.. scratch.Paths.Select(DriveProber.Probe)], scratch.Options with { Remembered = new RememberedDrives(remembered) });

        Assert.Equal(formats.Select(format => isRestored ? format.Drive : (DriveId?)null), probes.Select(probe => probe.Format?.Drive));
    }

    [Theory]
    [InlineData("lost", true)]
    [InlineData("the neighbor's", true)]
    [InlineData("lost in a drive of another store", false)]
    public async Task A_format_is_replaced_only_if_the_index_is_of_the_drive_that_belongs_there(string format, bool isRestored)
    {
        using ScratchDrives scratch = new(2);
        using ScratchDrives foreign = new(1);
        await Task.WhenAll(new[] { scratch, foreign }.Select(async drives => await (await drives.OpenAsync()).DisposeAsync()));
        DriveId own = DriveProber.Probe(scratch.Paths[1]).Format!.Drive;
        string path = isRestored ? scratch.Paths[1] : foreign.Paths[0];
        foreach (string file in Directory.GetFiles(path, DriveFormat.FileName + "*"))
        {
            File.Delete(file);
            if (format == "the neighbor's")
            {
                File.Copy(Path.Join(scratch.Paths[0], Path.GetFileName(file)), file);
            }
        }

        DriveProbe[] probes =
            await FormatRecovery.RunAsync([DriveProber.Probe(scratch.Paths[0]), DriveProber.Probe(path)], scratch.Options);

        Assert.Equal(isRestored ? own : null, probes[1].Format?.Drive);
    }
}
