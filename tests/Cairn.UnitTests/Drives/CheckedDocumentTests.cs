using Cairn.Drives;
using Cairn.Drives.Format;
using Cairn.Drives.Inspection;
using Cairn.Drives.Local;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Disks;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>Damages the documents of real drives, and expects the same bytes to return without an operator.</summary>
public sealed class CheckedDocumentTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void Copy_is_rejected_after_any_flipped_bit_or_truncation_and_under_another_name()
    {
        byte[] bytes = new CheckedCopy(new DriveId(Guid.NewGuid()), "content"u8.ToArray()).Encode("name");
        Assert.Equal("content"u8.ToArray(), CheckedCopy.TryDecode("name", bytes)?.Content);
        Assert.Null(CheckedCopy.TryDecode("other", bytes));
        for (int bit = 0; bit < 8 * bytes.Length; bit++)
        {
            byte[] flipped = [.. bytes];
            flipped[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.Null(CheckedCopy.TryDecode("name", flipped));
            Assert.Null(CheckedCopy.TryDecode("name", bytes.AsSpan(0, bit / 8)));
        }
    }

    [Theory]
    [InlineData("format.json")]
    [InlineData("wal-location")]
    [InlineData("cairn-log")]
    public async Task Single_drive_restores_either_file_of_a_document_when_it_opens(string name)
    {
        using ScratchDrives scratch = new(1);
        using ScratchDrives neighbor = new(1);
        string file = await CreateAsync(scratch);
        string foreign = await CreateAsync(neighbor);
        Random random = new(1);
        foreach (string suffix in (string[])["", ".new"])
        {
            byte[] original = await File.ReadAllBytesAsync(file + suffix, Token);
            foreach (string kind in FileDamages.Kinds)
            {
                FileDamages.Apply(file + suffix, kind, await File.ReadAllBytesAsync(foreign + suffix, Token), random);
                await using LocalDriveSet drives = await scratch.OpenAsync();
                Assert.True(drives.Bays[0].State == DriveState.Online, $"{kind} {suffix}: {drives.Bays[0].Problem}");
                Assert.Equal(original, await File.ReadAllBytesAsync(file + suffix, Token));
            }
        }

        async Task<string> CreateAsync(ScratchDrives drives)
        {
            drives.WalDirectory = Path.Combine(drives.Root, "wal");
            await (await drives.OpenAsync()).DisposeAsync();
            return Assert.Single(Directory.GetFiles(drives.Root, name, SearchOption.AllDirectories));
        }
    }

    [Theory]
    [InlineData("wal-location")]
    [InlineData("wal-location.new")]
    public async Task Older_location_of_the_log_is_not_followed(string name)
    {
        using ScratchDrives scratch = new(1);
        scratch.WalDirectory = Path.Combine(scratch.Root, "first");
        await (await scratch.OpenAsync()).DisposeAsync();
        string file = Path.Combine(scratch.Paths[0], name);
        byte[] older = await File.ReadAllBytesAsync(file, Token);
        scratch.WalDirectory = Path.Combine(scratch.Root, "second");
        await (await scratch.OpenAsync()).DisposeAsync();
        byte[] current = await File.ReadAllBytesAsync(file, Token);
        await File.WriteAllBytesAsync(file, older, Token);

        await using LocalDriveSet drives = await scratch.OpenAsync();
        Assert.Equal(DriveState.Online, drives.Bays[0].State);
        Assert.Equal(current, await File.ReadAllBytesAsync(file, Token));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Format_without_a_checked_copy_is_restored_from_the_index_and_the_other_records(int count)
    {
        using ScratchDrives scratch = new(count);
        RememberedDriveFile record = new(scratch.Root);
        await using (LocalDriveSet created = await scratch.OpenAsync())
        {
            created.Remember(record);
        }

        OsDriveOptions options = count == 1 ? scratch.Options with { Remembered = record.Read() } : scratch.Options;
        string file = Path.Combine(scratch.Paths[0], DriveFormat.FileName);
        byte[] original = await File.ReadAllBytesAsync(file, Token);
        byte[] foreign = await File.ReadAllBytesAsync(Path.Combine(scratch.Paths[^1], DriveFormat.FileName), Token);
        foreach (string kind in FileDamages.Kinds.Except(["flip"]))
        {
            File.Delete(file + ".new");
            FileDamages.Apply(file, kind, foreign, new Random(2));
            Assert.Null(await LocalDriveSet.FindWaitAsync(scratch.Paths, options));
            await using LocalDriveSet drives = await LocalDriveSet.OpenAsync(scratch.Paths, options);
            Assert.All(drives.Bays, bay => Assert.Equal(DriveState.Online, bay.State));
            Assert.Equal(original, await File.ReadAllBytesAsync(file, Token));
        }
    }

    [Fact]
    public async Task Wrong_id_in_an_unchecked_format_does_not_exclude_another_drive()
    {
        using ScratchDrives scratch = new(2);
        string second;
        await using (LocalDriveSet created = await scratch.OpenAsync())
        {
            second = created.Bays[1].Id.ToString();
        }

        Array.ForEach(scratch.Paths, path => File.Delete(Path.Combine(path, "format.json.new")));
        string file = Path.Combine(scratch.Paths[0], DriveFormat.FileName);
        string original = await File.ReadAllTextAsync(file, Token);
        await File.WriteAllTextAsync(file, original.Replace(second, new string('1', 32), StringComparison.Ordinal), Token);

        await using LocalDriveSet drives = await scratch.OpenAsync();
        Assert.All(drives.Bays, bay => Assert.Equal(DriveState.Online, bay.State));
        Assert.Equal(original, await File.ReadAllTextAsync(file, Token));
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, false)]
    [InlineData(4, false)]
    public async Task Unchecked_format_that_still_parses_does_not_replace_the_intact_ones(int count, bool isOfDeployment)
    {
        using ScratchDrives scratch = new(count);
        RememberedDriveFile record = new(scratch.Root);
        string id;
        await using (LocalDriveSet created = await scratch.OpenAsync())
        {
            created.Remember(record);
            id = isOfDeployment ? created.Deployment.ToString() : created.Bays[^1].Id.ToString();
        }

        string[] files = [.. scratch.Paths.Select(path => Path.Combine(path, DriveFormat.FileName))];
        string[] originals = [.. files.Select(File.ReadAllText)];
        Array.ForEach(files, file => File.Delete(file + ".new"));
        await File.WriteAllTextAsync(files[0], originals[0].Replace(id, new string('1', 32), StringComparison.Ordinal), Token);
        int present = isOfDeployment ? count : count - 1;
        Array.ForEach(scratch.Paths[present..], path => Directory.Move(path, path + ".away"));

        // Three drives decide by themselves, and two need the node's record.
        OsDriveOptions options = present == 2 ? scratch.Options with { Remembered = record.Read() } : scratch.Options;
        await using LocalDriveSet drives = await LocalDriveSet.OpenAsync(scratch.Paths, options);
        Assert.Equal(originals[..present], files[..present].Select(File.ReadAllText));
        Assert.All(drives.Bays.Take(present), bay => Assert.Equal(DriveState.Online, bay.State));
    }

    [Fact]
    public async Task Format_and_checked_copy_of_a_neighbor_are_replaced()
    {
        using ScratchDrives scratch = new(2);
        await (await scratch.OpenAsync()).DisposeAsync();
        foreach (string name in (string[])["format.json", "format.json.new"])
        {
            File.Copy(Path.Combine(scratch.Paths[1], name), Path.Combine(scratch.Paths[0], name), overwrite: true);
        }

        await using LocalDriveSet drives = await scratch.OpenAsync();
        Assert.All(drives.Bays, bay => Assert.Equal(DriveState.Online, bay.State));
    }

    [Fact]
    public void Failed_write_of_a_damaged_document_keeps_its_checked_copy()
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimDisk disk = new(world, "disk");
            SimFiles files = new(disk.Mount());
            await CheckedDocuments.WriteAsync(files, "note", default, [1], default);
            await DriveDocuments.OverwriteAsync(files, "note", new byte[] { 2 }, default);
            disk.CapacityBytes = 0;
            await Assert.ThrowsAsync<DriveIoException>(async () => await CheckedDocuments.WriteAsync(files, "note", default, [3], Token));
            Assert.Equal([1], (await CheckedDocuments.ReadAsync(files, "note", owner: null, default)).Content);
        });
    }

    [Theory]
    [InlineData("documents/note")]
    [InlineData("documents/note.new")]
    public async Task Inspection_names_a_damaged_document_and_a_scrub_repairs_it(string name)
    {
        using ScratchDrives scratch = new(1);
        await using (LocalDriveSet created = await scratch.OpenAsync())
        {
            Assert.Equal(DriveFault.None, await created.Bays[0].Drive!.WriteDocumentAsync("note", "text"u8.ToArray(), Token));
        }

        FileDamages.Apply(Path.Combine(scratch.Paths[0], name), "flip", [], new Random(3));
        DriveDefect defect = Assert.Single((await InspectAsync()).Defects);
        Assert.Equal(DriveDefectKind.BadDocument, defect.Kind);
        Assert.StartsWith(name + " ", defect.What, StringComparison.Ordinal);
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            LocalDrive drive = drives.Bays[0].Drive!;
            Assert.Equal("text"u8.ToArray(), await Expect.Ok(drive.ReadDocumentAsync("note", Token)));
            Assert.Equal("documents/note", Assert.Single(await Expect.Ok(drive.ScrubDocumentsAsync(Token))));
        }

        Assert.True((await InspectAsync()).IsWhole);

        async Task<DriveReport> InspectAsync()
        {
            await using OfflineDrive offline = await OfflineDrive.OpenAsync(scratch.Paths[0]);
            return await offline.InspectAsync(readsShards: false, Token);
        }
    }
}
