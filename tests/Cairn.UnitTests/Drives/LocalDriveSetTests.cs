using System.Diagnostics;
using System.Text;
using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Format;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Local;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Drives.Registers;
using Cairn.Primitives;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

// Opens sets of drives in temporary folders, changes the folders between and during openings as users do (swap, empty,
// replace, rename), and looks at what is refused, what recovers, and what the sentences say.
public sealed class LocalDriveSetTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static readonly RegisterKey Key = RegisterKey.Of(RegisterSpace.Objects, new BucketId(1), "k"u8);

    [Fact]
    public async Task Fresh_folders_become_drives_and_keep_what_they_were_given()
    {
        using ScratchDrives scratch = new(3);
        DriveId[] ids;
        DeploymentId deployment;
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            Assert.True(drives.Plan.IsNew);
            Assert.All(drives.Bays, bay => Assert.Equal(DriveState.Online, bay.State));
            ids = [.. drives.Bays.Select(bay => bay.Id)];
            deployment = drives.Deployment;
            await PutAsync(drives.Bays[1], "kept", 1);
        }

        await using LocalDriveSet again = await scratch.OpenAsync();
        Assert.False(again.Plan.IsNew);
        Assert.Equal(deployment, again.Deployment);
        Assert.Equal(ids, again.Bays.Select(bay => bay.Id));
        Assert.Equal("kept", await GetAsync(again.Bays[1]));
        Assert.All(again.Bays, bay => Assert.Equal(DriveState.Online, bay.State));
    }

    // Or drives of a first start that ended while it waited for other nodes would recover for ever: nobody can fill them.
    [Fact]
    public async Task New_drives_of_one_node_of_several_are_new_until_a_store_has_them()
    {
        using ScratchDrives scratch = new(2);
        OsDriveOptions options = scratch.Options with { DoNewDrivesRecover = true };
        DriveId[] ids = [];
        for (int start = 1; start <= 3; start++)
        {
            await using LocalDriveSet drives = await LocalDriveSet.OpenAsync(scratch.Paths, options);
            Assert.True(drives.Plan.IsNew);
            Assert.All(drives.Bays, bay => Assert.Equal(DriveState.Recovering, bay.State));
            ids = start == 1 ? [.. drives.Bays.Select(bay => bay.Id)] : ids;
            Assert.Equal(ids, drives.Bays.Select(bay => bay.Id));
            if (start == 3)
            {
                await drives.SettleAsync();
            }
        }

        await using LocalDriveSet settled = await LocalDriveSet.OpenAsync(scratch.Paths, options);
        Assert.False(settled.Plan.IsNew);
        Assert.Equal(ids, settled.Bays.Select(bay => bay.Id));
    }

    [Fact]
    public async Task Drives_in_the_wrong_order_are_refused_with_their_right_places()
    {
        using ScratchDrives scratch = new(3);
        await (await scratch.OpenAsync()).DisposeAsync();
        (scratch.Paths[0], scratch.Paths[1]) = (scratch.Paths[1], scratch.Paths[0]);
        await using LocalDriveSet drives = await scratch.OpenAsync();
        Assert.Equal(DriveState.Offline, drives.Bays[0].State);
        Assert.Equal(DriveState.Offline, drives.Bays[1].State);
        Assert.Equal(DriveState.Online, drives.Bays[2].State);
        Assert.Contains("belongs in position 2, not in position 1", drives.Bays[0].Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Drive_of_another_deployment_is_refused()
    {
        using ScratchDrives scratch = new(3);
        using ScratchDrives other = new(1);
        await (await scratch.OpenAsync()).DisposeAsync();
        await (await other.OpenAsync()).DisposeAsync();
        scratch.Paths[2] = other.Paths[0];
        await using LocalDriveSet drives = await scratch.OpenAsync();
        Assert.Equal(DriveState.Online, drives.Bays[0].State);
        Assert.Equal(DriveState.Offline, drives.Bays[2].State);
        Assert.Contains("another deployment", drives.Bays[2].Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Newer_format_is_refused_and_untouched()
    {
        using ScratchDrives scratch = new(2);
        await (await scratch.OpenAsync()).DisposeAsync();
        string file = Path.Combine(scratch.Paths[0], DriveFormat.FileName);
        string newer = (await File.ReadAllTextAsync(file, Token)).Replace("\"version\": 1", "\"version\": 2", StringComparison.Ordinal);
        await ReplaceAsync(file, newer);
        await using LocalDriveSet drives = await scratch.OpenAsync();
        Assert.Equal(DriveState.Offline, drives.Bays[0].State);
        Assert.Contains("format 2", drives.Bays[0].Problem, StringComparison.Ordinal);
        Assert.Contains("newer", drives.Bays[0].Problem, StringComparison.Ordinal);
        Assert.Equal(newer, await File.ReadAllTextAsync(file, Token));
    }

    [Fact]
    public async Task Damaged_format_is_refused_if_nothing_else_identifies_the_drive()
    {
        using ScratchDrives scratch = new(2);
        await (await scratch.OpenAsync()).DisposeAsync();
        await ReplaceAsync(Path.Combine(scratch.Paths[0], DriveFormat.FileName), "{ \"version\": ");
        Directory.Delete(Path.Combine(scratch.Paths[0], "index"), recursive: true);
        await using LocalDriveSet drives = await scratch.OpenAsync();
        Assert.Equal(DriveState.Offline, drives.Bays[0].State);
        Assert.Contains("damaged", drives.Bays[0].Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Folder_with_somebodys_files_is_refused_and_untouched()
    {
        using ScratchDrives scratch = new(2);
        Directory.CreateDirectory(scratch.Paths[0]);
        string precious = Path.Combine(scratch.Paths[0], "thesis.txt");
        await File.WriteAllTextAsync(precious, "years", Token);
        DriveIoException refused = await Assert.ThrowsAsync<DriveIoException>(scratch.OpenAsync);
        Assert.Contains("neither empty nor a Cairn drive", refused.Message, StringComparison.Ordinal);
        Assert.Equal([precious], Directory.GetFileSystemEntries(scratch.Paths[0]));
        Assert.False(Directory.Exists(scratch.Paths[1]));
    }

    [Fact]
    public async Task Drives_that_are_left_out_keep_their_places_until_the_store_does_without_them()
    {
        using ScratchDrives scratch = new(3);
        DriveId[] ids;
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            ids = [.. drives.Bays.Select(bay => bay.Id)];
        }

        string[] kept = [scratch.Paths[0], scratch.Paths[2]];
        string away = scratch.Paths[1] + ".away";
        Directory.Move(scratch.Paths[1], away);
        await using (LocalDriveSet drives = await LocalDriveSet.OpenAsync(kept, scratch.Options))
        {
            Assert.True(drives.Plan.LeavesOut);
            Assert.Equal([ids[0], ids[2]], drives.Bays.Select(bay => bay.Id));
            Assert.All(drives.Bays, bay => Assert.Equal(DriveState.Online, bay.State));
        }

        Directory.Move(away, scratch.Paths[1]);
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            Assert.All(drives.Bays, bay => Assert.Equal(DriveState.Online, bay.State));
        }

        Directory.Move(scratch.Paths[1], away);
        await using (LocalDriveSet drives = await LocalDriveSet.OpenAsync(kept, scratch.Options))
        {
            await drives.SettleAsync();
        }

        await using LocalDriveSet again = await LocalDriveSet.OpenAsync(kept, scratch.Options);
        Assert.False(again.Plan.LeavesOut);
        Assert.All(again.Bays, bay => Assert.Equal(DriveState.Online, bay.State));
    }

    [Fact]
    public async Task Empty_folder_takes_the_place_of_its_drive_and_recovers_until_told()
    {
        using ScratchDrives scratch = new(3);
        DriveId gone;
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            gone = drives.Bays[1].Id;
        }

        string old = scratch.Paths[1] + ".old";
        Directory.Move(scratch.Paths[1], old);
        Directory.CreateDirectory(scratch.Paths[1]);
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            Assert.Equal(gone, drives.Plan.Replaced[1]);
            Assert.NotEqual(gone, drives.Bays[1].Id);
            Assert.Equal(DriveState.Recovering, drives.Bays[1].State);
            RegisterView view = await Expect.Ok(drives.Bays[1].ReadAsync(Key, null, false, Token));
            Assert.False(view.IsVoting);
        }

        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            Assert.Equal(DriveState.Recovering, drives.Bays[1].State);
            Assert.Equal(DriveFault.None, await drives.Bays[1].EndRecoveryAsync(Token));
            Assert.Equal(DriveState.Online, drives.Bays[1].State);
        }

        Directory.Delete(scratch.Paths[1], recursive: true);
        Directory.Move(old, scratch.Paths[1]);
        await using LocalDriveSet again = await scratch.OpenAsync();
        Assert.Equal(DriveState.Offline, again.Bays[1].State);
        Assert.Contains("replaced by another drive", again.Bays[1].Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Drive_that_cannot_be_written_does_not_keep_the_node_from_starting_with_a_replaced_one()
    {
        using ScratchDrives scratch = new(3);
        await (await scratch.OpenAsync()).DisposeAsync();
        Directory.Delete(scratch.Paths[1], recursive: true);
        Directory.CreateDirectory(scratch.Paths[1]);
        string obstacle = Path.Combine(scratch.Paths[2], DriveFormat.FileName + ".new");
        File.Delete(obstacle);
        Directory.CreateDirectory(obstacle);
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            Assert.Equal([DriveState.Online, DriveState.Recovering], drives.Bays.Take(2).Select(bay => bay.State));
        }

        string format = await File.ReadAllTextAsync(Path.Combine(scratch.Paths[2], DriveFormat.FileName), Token);
        Assert.Contains("\"epoch\": 1", format, StringComparison.Ordinal);
        Directory.Delete(obstacle);
        await using LocalDriveSet again = await scratch.OpenAsync();
        Assert.Equal([DriveState.Online, DriveState.Recovering, DriveState.Online], again.Bays.Select(bay => bay.State));
    }

    [Fact]
    public async Task Replacement_that_cannot_be_made_is_left_out_with_the_reason()
    {
        using ScratchDrives scratch = new(3);
        await (await scratch.OpenAsync()).DisposeAsync();
        Directory.Delete(scratch.Paths[1], recursive: true);
        string obstacle = Path.Combine(scratch.Paths[1], "lock");
        Directory.CreateDirectory(obstacle);
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            Assert.Equal([DriveState.Online, DriveState.Offline, DriveState.Online], drives.Bays.Select(bay => bay.State));
            Assert.Contains("cannot be created", drives.Bays[1].Problem, StringComparison.Ordinal);
        }

        Directory.Delete(obstacle);
        await using LocalDriveSet again = await scratch.OpenAsync();
        Assert.Equal([DriveState.Online, DriveState.Recovering, DriveState.Online], again.Bays.Select(bay => bay.State));
    }

    [Fact]
    public async Task Missing_folder_is_left_out_and_never_made()
    {
        using ScratchDrives scratch = new(3);
        await (await scratch.OpenAsync()).DisposeAsync();
        Directory.Delete(scratch.Paths[1], recursive: true);
        await using LocalDriveSet drives = await scratch.OpenAsync();
        Assert.Equal(DriveState.Offline, drives.Bays[1].State);
        Assert.False(Directory.Exists(scratch.Paths[1]));
    }

    [Fact]
    public async Task Formatting_that_did_not_end_goes_on_where_it_was()
    {
        using ScratchDrives scratch = new(3);
        DriveId[] ids;
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            ids = [.. drives.Bays.Select(bay => bay.Id)];
        }

        // As if the first start had died after two of three drives: epoch 0 there, a begun formatting here.
        foreach (string path in scratch.Paths[..2])
        {
            string file = Path.Combine(path, DriveFormat.FileName);
            string text = await File.ReadAllTextAsync(file, Token);
            await ReplaceAsync(file, text.Replace("\"epoch\": 1", "\"epoch\": 0", StringComparison.Ordinal));
        }

        File.Delete(Path.Combine(scratch.Paths[2], DriveFormat.FileName));
        File.Delete(Path.Combine(scratch.Paths[2], DriveFormat.FileName + ".new"));
        await File.WriteAllTextAsync(Path.Combine(scratch.Paths[2], DriveFormatter.MarkName), "", Token);
        await using LocalDriveSet again = await scratch.OpenAsync();
        Assert.Equal(ids, again.Bays.Select(bay => bay.Id));
        Assert.All(again.Bays, bay => Assert.Equal(DriveState.Online, bay.State));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Lost_index_is_begun_anew_and_the_drive_recovers(bool doesLogMove)
    {
        using ScratchDrives scratch = new(2);
        await (await scratch.OpenAsync()).DisposeAsync();
        Directory.Delete(Path.Combine(scratch.Paths[0], "index"), recursive: true);
        scratch.WalDirectory = doesLogMove ? Path.Combine(scratch.Root, "wal") : null;
        await using LocalDriveSet drives = await scratch.OpenAsync();
        DriveBay bay = drives.Bays[0];
        TaskCompletionSource renewed = new();
        bay.Changed += changed => _ = changed.State == DriveState.Recovering && renewed.TrySetResult();
        if (bay.State != DriveState.Recovering)
        {
            await renewed.Task.WaitAsync(Token);
        }

        Assert.False(bay.IsIndexDamaged);
        Assert.Null(bay.Problem);
        Assert.False((await Expect.Ok(bay.ReadAsync(Key, null, false, Token))).IsVoting);
    }

    [Fact]
    public async Task Index_that_is_replaced_keeps_all_of_its_files()
    {
        using ScratchDrives scratch = new(1);
        DriveFormat format;
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            format = drives.Plan.Formats[0];
        }

        string[] before = List("index");
        using RocksDbEnvironment environment = new();
        await OsDriveMount.RepairIndexAsync(scratch.Paths[0], format, environment, scratch.Options, bay: null, Token);
        Assert.Equal(before, List("retained/index-1"));

        string[] List(string folder) =>
            [.. new DirectoryInfo(Path.Combine(scratch.Paths[0], folder)).GetFiles().Select(file => $"{file.Name} {file.Length}").Order()];
    }

    [Fact]
    public async Task Lost_indexes_of_two_drives_do_not_wait_for_each_other()
    {
        using ScratchDrives scratch = new(3);
        await (await scratch.OpenAsync()).DisposeAsync();
        foreach (string path in scratch.Paths[..2])
        {
            Directory.Delete(Path.Combine(path, "index"), recursive: true);
        }

        await using LocalDriveSet drives = await scratch.OpenAsync();
        foreach (DriveBay bay in drives.Bays.Take(2))
        {
            TaskCompletionSource repaired = new();
            bay.Changed += changed => _ = changed.State == DriveState.Recovering && repaired.TrySetResult();
            if (bay.State != DriveState.Recovering)
            {
                await repaired.Task.WaitAsync(Token);
            }

            Assert.Null(bay.Problem);
        }
    }

    [Fact]
    public async Task Drive_in_use_is_not_opened_twice()
    {
        using ScratchDrives scratch = new(1);
        await using LocalDriveSet first = await scratch.OpenAsync();
        await using LocalDriveSet second = await scratch.OpenAsync();
        Assert.Equal(DriveState.Offline, second.Bays[0].State);
        Assert.Contains("in use by another process", second.Bays[0].Problem, StringComparison.Ordinal);
        Assert.Equal(DriveState.Online, first.Bays[0].State);
        Assert.NotNull(second.FindOtherUser());
    }

    [Fact]
    public async Task Drive_that_opens_slowly_is_not_reported_as_in_use()
    {
        using ScratchDrives scratch = new(1);
        await (await scratch.OpenAsync()).DisposeAsync();

        // A named pipe stalls the opening after the lock is taken, as a long recovery of the index does.
        string pipe = Path.Combine(scratch.Paths[0], DriveLock.TokenName);
        File.Delete(pipe);
        using Process creation = Process.Start("mkfifo", [pipe]);
        await creation.WaitForExitAsync(Token);
        await using LocalDriveSet drives = await scratch.OpenAsync();
        (DriveState state, string? problem) = (drives.Bays[0].State, drives.FindOtherUser());
        await using FileStream reader = new(pipe, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        File.Delete(pipe);
        Assert.Equal((DriveState.Offline, null), (state, problem));
        await StateAsync(drives.Bays[0], DriveState.Online);
    }

    [Fact]
    public async Task New_drive_whose_format_is_finished_slowly_is_not_reported_as_in_use()
    {
        using ScratchDrives scratch = new(1);
        string pipe = Path.Combine(scratch.Paths[0], DriveLock.TokenName);
        await using LocalDriveSet drives =
            await LocalDriveSet.OpenAsync(scratch.Paths, scratch.Options with { Entropy = new SecondLockStall(pipe) });
        (DriveState state, string? problem) = (drives.Bays[0].State, drives.FindOtherUser());
        await using FileStream reader = new(pipe, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        File.Delete(pipe);
        Assert.Equal((DriveState.Offline, null), (state, problem));
        await StateAsync(drives.Bays[0], DriveState.Online);
    }

    [Fact]
    public async Task Drive_renamed_away_while_running_goes_offline_and_comes_back()
    {
        using ScratchDrives scratch = new(2);
        await using LocalDriveSet drives = await scratch.OpenAsync();
        DriveBay bay = drives.Bays[0];
        await PutAsync(bay, "before", 1);
        Directory.Move(scratch.Paths[0], scratch.Paths[0] + ".away");
        await StateAsync(bay, DriveState.Offline);
        await Expect.Fault(DriveFault.Offline, bay.ReadAsync(Key, null, false, Token));
        Assert.Contains("is missing", bay.Problem, StringComparison.Ordinal);
        Directory.Move(scratch.Paths[0] + ".away", scratch.Paths[0]);
        await StateAsync(bay, DriveState.Online);
        Assert.Equal("before", await GetAsync(bay));
        Assert.Null(bay.Problem);
        await PutAsync(bay, "after", 2);
        Assert.Equal("after", await GetAsync(bay));
    }

    [Fact]
    public async Task Drive_emptied_or_swapped_while_running_goes_offline_and_the_stranger_is_untouched()
    {
        using ScratchDrives scratch = new(2);
        await using LocalDriveSet drives = await scratch.OpenAsync();
        DriveBay bay = drives.Bays[0];
        Directory.Move(scratch.Paths[0], scratch.Paths[0] + ".away");
        Directory.CreateDirectory(scratch.Paths[0]);
        await StateAsync(bay, DriveState.Offline);
        await WaitAsync(() => bay.Problem?.Contains("it is empty", StringComparison.Ordinal) == true);
        Assert.All(
            Directory.GetFileSystemEntries(scratch.Paths[0]),
            entry => Assert.Contains(Path.GetFileName(entry), (string[])["lock", "opening"]));
        // Moved and not deleted: the bay looks into it at any time, and leaves its lock there.
        Directory.Move(scratch.Paths[0], scratch.Paths[0] + ".empty");
        Directory.Move(scratch.Paths[0] + ".away", scratch.Paths[0]);
        await StateAsync(bay, DriveState.Online);
    }

    [Fact]
    public async Task Log_in_a_folder_of_its_own_and_moved_later()
    {
        using ScratchDrives scratch = new(2);
        scratch.WalDirectory = Path.Combine(scratch.Root, "wal");
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            await PutAsync(drives.Bays[0], "one", 1);
            Assert.NotEmpty(Directory.GetFiles(scratch.WalDirectory, "log-*", SearchOption.AllDirectories));
            Assert.Empty(Directory.GetFiles(Path.Combine(scratch.Paths[0], "index"), "log-*"));
        }

        scratch.WalDirectory = null;
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            Assert.Equal("one", await GetAsync(drives.Bays[0]));
            await PutAsync(drives.Bays[0], "two", 2);
        }

        scratch.WalDirectory = Path.Combine(scratch.Root, "wal2");
        await using LocalDriveSet again = await scratch.OpenAsync();
        Assert.Equal(DriveState.Online, again.Bays[0].State);
        Assert.Equal("two", await GetAsync(again.Bays[0]));
    }

    [Fact]
    public async Task Missing_log_device_is_refused_and_an_emptied_one_makes_the_drive_recover()
    {
        using ScratchDrives scratch = new(2);
        scratch.WalDirectory = Path.Combine(scratch.Root, "wal");
        await (await scratch.OpenAsync()).DisposeAsync();
        Directory.Move(scratch.WalDirectory, scratch.WalDirectory + ".away");
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            Assert.Equal(DriveState.Offline, drives.Bays[0].State);
            Assert.Contains("--wal-dir", drives.Bays[0].Problem, StringComparison.Ordinal);
        }

        Directory.CreateDirectory(scratch.WalDirectory);
        await using LocalDriveSet again = await scratch.OpenAsync();
        Assert.Equal(DriveState.Recovering, again.Bays[0].State);
    }

    [Fact]
    public async Task Damage_in_the_log_makes_the_drive_recover_also_when_the_log_moves()
    {
        using ScratchDrives scratch = new(2);
        scratch.WalDirectory = Path.Combine(scratch.Root, "wal");
        DriveId damaged = await IdOfFirstAsync(scratch);
        byte[] noRecord = [.. Enumerable.Repeat((byte)'x', 4096)];
        await File.WriteAllBytesAsync(Path.Combine(scratch.WalDirectory, damaged.ToString(), "log-0000000000000001"), noRecord, Token);
        scratch.WalDirectory = null;
        await using LocalDriveSet drives = await scratch.OpenAsync();
        Assert.Equal([DriveState.Recovering, DriveState.Online], drives.Bays.Select(bay => bay.State));
    }

    [Fact]
    public async Task Lost_log_is_not_forgotten_when_the_index_does_not_open_at_first()
    {
        using ScratchDrives scratch = new(1);
        scratch.WalDirectory = Path.Combine(scratch.Root, "wal");
        DriveId id = await IdOfFirstAsync(scratch);
        Directory.Delete(Path.Combine(scratch.WalDirectory, id.ToString()), recursive: true);
        string manifest = Assert.Single(Directory.GetFiles(Path.Combine(scratch.Paths[0], "index"), "MANIFEST-*"));
        File.Delete(manifest);
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            while (drives.Bays[0].State == DriveState.Offline)
            {
                // The index is being repaired.
                await Task.Delay(20, Token);
            }

            Assert.Equal(DriveState.Recovering, drives.Bays[0].State);
        }

        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            Assert.Equal(DriveState.Recovering, drives.Bays[0].State);
            Assert.Equal(DriveFault.None, await drives.Bays[0].EndRecoveryAsync(Token));
        }

        await using LocalDriveSet again = await scratch.OpenAsync();
        Assert.Equal(DriveState.Online, again.Bays[0].State);
    }

    [Fact]
    public async Task Log_of_a_device_that_was_away_for_a_while_is_never_read_again()
    {
        using ScratchDrives scratch = new(1);
        scratch.WalDirectory = Path.Combine(scratch.Root, "wal");
        string away = scratch.WalDirectory + ".away";
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            await PutAsync(drives.Bays[0], "one", 1);
            string folder = Path.Combine(away, drives.Bays[0].Id.ToString());
            Directory.CreateDirectory(folder);
            foreach (string file in Directory.GetFiles(Path.Combine(scratch.WalDirectory, drives.Bays[0].Id.ToString())))
            {
                File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
            }
        }

        Directory.Delete(scratch.WalDirectory, recursive: true);
        Directory.CreateDirectory(scratch.WalDirectory);
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            Assert.Equal(DriveFault.None, await drives.Bays[0].EndRecoveryAsync(Token));
            await PutAsync(drives.Bays[0], "two", 2);
        }

        Directory.Delete(scratch.WalDirectory, recursive: true);
        Directory.Move(away, scratch.WalDirectory);
        await using LocalDriveSet again = await scratch.OpenAsync();
        Assert.Equal(DriveState.Recovering, again.Bays[0].State);
        Assert.Equal("two", await GetAsync(again.Bays[0]));
    }

    // A link that leads to itself cannot be followed, whoever asks: like a folder that may not be entered, which root always may.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Log_that_cannot_be_looked_at_is_not_taken_for_lost(bool isWhole)
    {
        using ScratchDrives scratch = new(1);
        scratch.WalDirectory = Path.Combine(scratch.Root, "wal");
        string folder;
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            await PutAsync(drives.Bays[0], "kept", 1);
            folder = isWhole ? scratch.WalDirectory : Path.Combine(scratch.WalDirectory, drives.Bays[0].Id.ToString());
        }

        Directory.Move(folder, scratch.Root + "/away");
        File.CreateSymbolicLink(folder, folder);
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            Assert.Equal(DriveState.Offline, drives.Bays[0].State);
            File.Delete(folder);
            Directory.Move(scratch.Root + "/away", folder);
            await StateAsync(drives.Bays[0], DriveState.Online);
            Assert.Equal("kept", await GetAsync(drives.Bays[0]));
        }
    }

    [Fact]
    public async Task Index_that_cannot_be_looked_at_is_not_taken_for_lost()
    {
        using ScratchDrives scratch = new(2);
        await (await scratch.OpenAsync()).DisposeAsync();
        string index = Path.Combine(scratch.Paths[0], "index");
        Directory.Move(index, scratch.Root + "/away");
        File.CreateSymbolicLink(index, index);
        await using LocalDriveSet drives = await scratch.OpenAsync();
        Assert.Equal((DriveState.Offline, false), (drives.Bays[0].State, drives.Bays[0].IsIndexDamaged));
        File.Delete(index);
        Directory.Move(scratch.Root + "/away", index);
        await StateAsync(drives.Bays[0], DriveState.Online);
    }

    [Fact]
    public async Task Log_on_a_file_system_that_is_not_mounted_is_waited_for()
    {
        Assert.Equal("/proc", MountPoints.Over("/proc/1"));
        using ScratchDrives scratch = new(1);
        scratch.WalDirectory = Path.Combine(scratch.Root, "device");
        DriveId id = await IdOfFirstAsync(scratch);

        // As if a device had been mounted there.
        string location = Path.Combine(scratch.Paths[0], "wal-location");
        string[] lines = await File.ReadAllLinesAsync(location, Token);
        await ReplaceAsync(location, $"{lines[0]}\n{lines[1]}\n{scratch.WalDirectory}");
        string folder = Path.Combine(scratch.WalDirectory, id.ToString());
        Directory.Move(folder, scratch.Root + "/away");
        await using LocalDriveSet drives = await scratch.OpenAsync();
        Assert.Equal(DriveState.Offline, drives.Bays[0].State);
        Assert.Contains($"nothing is mounted at {scratch.WalDirectory}", drives.Bays[0].Problem, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(scratch.WalDirectory));
        Directory.Move(scratch.Root + "/away", folder);
        await StateAsync(drives.Bays[0], DriveState.Online);
    }

    [Fact]
    public async Task Place_of_a_log_without_a_token_is_read_and_gets_one()
    {
        using ScratchDrives scratch = new(1);
        scratch.WalDirectory = Path.Combine(scratch.Root, "wal");
        string folder = Path.Combine(scratch.WalDirectory, (await IdOfFirstAsync(scratch)).ToString());
        string location = Path.Combine(scratch.Paths[0], "wal-location");
        await ReplaceAsync(location, folder);
        await ReplaceAsync(Path.Combine(folder, "cairn-log"), "The log of a Cairn drive. Do not remove.\n");
        await using LocalDriveSet drives = await scratch.OpenAsync();
        Assert.Equal(DriveState.Online, drives.Bays[0].State);
        string token = (await File.ReadAllLinesAsync(location, Token))[1];
        Assert.Equal(32, token.Length);
        Assert.Contains(token, await File.ReadAllTextAsync(Path.Combine(folder, "cairn-log"), Token), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Documents_are_replaced_as_a_whole_and_survive()
    {
        using ScratchDrives scratch = new(1);
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            LocalDrive drive = drives.Bays[0].Drive!;
            Assert.Null(await Expect.Ok(drive.ReadDocumentAsync("layout.json", Token)));
            Assert.Equal(DriveFault.None, await drive.WriteDocumentAsync("layout.json", "one"u8.ToArray(), Token));
            Assert.Equal(DriveFault.None, await drive.WriteDocumentAsync("layout.json", "two"u8.ToArray(), Token));
        }

        await using LocalDriveSet again = await scratch.OpenAsync();
        byte[]? content = await Expect.Ok(again.Bays[0].Drive!.ReadDocumentAsync("layout.json", Token));
        Assert.Equal("two", Encoding.UTF8.GetString(content!));
    }

    // Every release deletes the checked copy when it replaces a document.
    private static Task ReplaceAsync(string file, string text)
    {
        File.Delete(file + ".new");
        return File.WriteAllTextAsync(file, text, Token);
    }

    // The drives are made, and closed.
    private static async Task<DriveId> IdOfFirstAsync(ScratchDrives scratch)
    {
        await using LocalDriveSet drives = await scratch.OpenAsync();
        return drives.Bays[0].Id;
    }

    private static async Task PutAsync(DriveBay bay, string body, ulong clock)
    {
        RegisterEntry entry = DriveFixture.NullEntry(new Ballot(clock, 1), body);
        Assert.True((await Expect.Ok(bay.AcceptAsync(new AcceptRequest(Key, entry), Token))).IsAccepted);
    }

    private static async Task<string> GetAsync(DriveBay bay)
    {
        RegisterView view = await Expect.Ok(bay.ReadAsync(Key, null, false, Token));
        return Encoding.UTF8.GetString(view.Entries[0].Body.Span);
    }

    private static async Task StateAsync(DriveBay bay, DriveState state)
    {
        TaskCompletionSource reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
        void OnChanged(IDrive changed)
        {
            if (changed.State == state)
            {
                reached.TrySetResult();
            }
        }

        bay.Changed += OnChanged;
        if (bay.State != state)
        {
            await reached.Task.WaitAsync(TimeSpan.FromSeconds(30), Token);
        }

        bay.Changed -= OnChanged;
        Assert.Equal(state, bay.State);
    }

    // Problem texts change without an event of their own.
    private static async Task WaitAsync(Func<bool> condition)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        while (!condition())
        {
            await Task.Delay(5, limit.Token);
        }
    }

    /// <summary>Each lock draws a token. This turns the file of the first token into a named pipe, which stalls the second lock.</summary>
    private sealed class SecondLockStall(string tokenFile) : IEntropy
    {
        private bool _hasStalled;

        public void Fill(Span<byte> destination)
        {
            Random.Shared.NextBytes(destination);
            if (!_hasStalled && File.Exists(tokenFile))
            {
                _hasStalled = true;
                File.Delete(tokenFile);
                using Process creation = Process.Start("mkfifo", [tokenFile]);
                creation.WaitForExit();
            }
        }
    }
}
