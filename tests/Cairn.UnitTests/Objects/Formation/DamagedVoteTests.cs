using Cairn.Cluster.Agreement;
using Cairn.Drives.Marks;
using Cairn.Drives.Mounting;
using Cairn.Objects.Engine;
using Cairn.Objects.Formation;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Cairn.UnitTests.Drives;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Objects.Formation;

/// <summary>Damages the file with the layout on real drives, with and without its checked copy.</summary>
public sealed class DamagedVoteTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Damaged_or_older_file_on_one_drive_is_replaced_by_the_current_vote(int count)
    {
        using ScratchDrives scratch = new(count);
        await using LocalDriveSet drives = await scratch.OpenAsync();
        string[] files = [PathOf(scratch.Paths[0]), PathOf(scratch.Paths[0]) + ".new"];
        await new DriveAcceptorStore(drives.Bays).SaveAsync(VoteOf(drives, 1), Token);
        Dictionary<string, byte[]> older = files.ToDictionary(file => file, File.ReadAllBytes);
        await new DriveAcceptorStore(drives.Bays).SaveAsync(VoteOf(drives, 2), Token);
        Random random = new(1);
        foreach (string file in files)
        {
            byte[] original = await File.ReadAllBytesAsync(file, Token);
            foreach (string kind in FileDamages.Kinds)
            {
                FileDamages.Apply(file, kind, older[file], random);
                await AssertLoadsAsync(scratch, drives, VoteOf(drives, 2));
                Assert.Equal(original, await File.ReadAllBytesAsync(file, Token));
            }
        }
    }

    // The first 61 bytes hold the ballots and the version. Some of these flips yield a vote that parses and looks newer.
    [Theory]
    [InlineData(1, true)]
    [InlineData(3, false)]
    public async Task Flipped_bit_never_wins(int count, bool isChecked)
    {
        using ScratchDrives scratch = new(count);
        await using LocalDriveSet drives = await scratch.OpenAsync();
        AcceptorState vote = VoteOf(drives, 1);
        Random random = new(2);
        for (int place = 0; place < 400; place += place < 64 ? 3 : 41)
        {
            await new DriveAcceptorStore(drives.Bays).SaveAsync(vote, Token);
            byte[] bytes = AgreementCodec.Encode(vote);
            WriteAsOlderRelease(isChecked ? [] : scratch.Paths, bytes);
            bytes[place] ^= (byte)(1 << random.Next(8));
            await File.WriteAllBytesAsync(PathOf(scratch.Paths[0]), bytes, Token);

            // On a single drive, a promise that is a few milliseconds higher cannot be distinguished from the next one.
            await AssertLoadsAsync(scratch, drives, isChecked && place == 6 ? AgreementCodec.DecodeState(bytes) : vote);
        }
    }

    [Fact]
    public async Task Older_checked_copy_does_not_undo_a_promise_that_differs_in_one_byte()
    {
        using ScratchDrives scratch = new(1);
        await using LocalDriveSet drives = await scratch.OpenAsync();
        AcceptorState first = VoteOf(drives, 1);
        AcceptorState next = first with { Promised = Ballot.At(first.Promised.Time.AddMilliseconds(100)) };
        string copy = PathOf(scratch.Paths[0]) + ".new";
        await new DriveAcceptorStore(drives.Bays).SaveAsync(first, Token);
        byte[] older = await File.ReadAllBytesAsync(copy, Token);
        await new DriveAcceptorStore(drives.Bays).SaveAsync(next, Token);
        await File.WriteAllBytesAsync(copy, older, Token);

        Assert.True((await drives.Bays[0].Drive!.ScrubDocumentsAsync(Token)).IsOk);
        await AssertLoadsAsync(scratch, drives, next);
    }

    [Theory]
    [InlineData(1, 1, 2)]
    [InlineData(4, 3, 2)]
    [InlineData(4, 1, 1)]
    public async Task Newer_vote_of_an_older_release_applies_if_most_drives_have_it(int count, int written, int expected)
    {
        using ScratchDrives scratch = new(count);
        await using LocalDriveSet drives = await scratch.OpenAsync();
        await new DriveAcceptorStore(drives.Bays).SaveAsync(VoteOf(drives, 1), Token);
        WriteAsOlderRelease(scratch.Paths[..written], AgreementCodec.Encode(VoteOf(drives, 2)));
        await AssertLoadsAsync(scratch, drives, VoteOf(drives, expected));
        Assert.All(scratch.Paths, path => Assert.True(File.Exists(PathOf(path) + ".new")));
    }

    [Fact]
    public async Task Last_copy_of_an_acknowledged_vote_applies_without_a_checksum()
    {
        using ScratchDrives scratch = new(4);
        await using LocalDriveSet drives = await scratch.OpenAsync();
        await new DriveAcceptorStore(drives.Bays).SaveAsync(VoteOf(drives, 1), Token);
        WriteAsOlderRelease(scratch.Paths[..1], AgreementCodec.Encode(VoteOf(drives, 2)));
        WriteAsOlderRelease(scratch.Paths[1..3], [1, 2, 3]);
        await AssertLoadsAsync(scratch, drives, VoteOf(drives, 2));
    }

    [Fact]
    public async Task Vote_without_any_intact_copy_is_lost_in_a_cluster_and_named_on_a_single_node()
    {
        using ScratchDrives scratch = new(1);
        await using LocalDriveSet drives = await scratch.OpenAsync();
        await new DriveAcceptorStore(drives.Bays).SaveAsync(VoteOf(drives, 1), Token);
        WriteAsOlderRelease(scratch.Paths, new byte[100]);

        Assert.Null(await new DriveAcceptorStore(drives.Bays) { HasOtherNodes = true }.LoadAsync(Token));
        MissingDrivesException missing =
            await Assert.ThrowsAsync<MissingDrivesException>(async () => await new DriveAcceptorStore(drives.Bays).LoadAsync(Token));
        Assert.Contains(PathOf(scratch.Paths[0]) + " is damaged", missing.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Damaged_layout_is_recreated_unless_the_drive_remembers_another_one(bool remembersOther)
    {
        using ScratchDrives scratch = new(1);
        await using LocalDriveSet drives = await scratch.OpenAsync();
        DriveId id = drives.Bays[0].Id;
        AcceptorState vote = VoteOf(drives, 1);
        byte[] damaged = AgreementCodec.Encode(vote with { Document = new AgreedDocument(drives.Deployment, 1, new byte[10]) });
        await new DriveAcceptorStore(drives.Bays).SaveAsync(vote, Token);
        WriteAsOlderRelease(scratch.Paths, damaged);
        StoreEnvironment environment = new(TimeProvider.System, scratch.Options.Entropy, scratch.Options.Scheduler);
        NodeDescription node = new("node", null!, [id]);
        DriveAcceptorStore store = new(drives.Bays) { Recreation = new LayoutRecreation(node, environment, NullLogger.Instance) };
        if (remembersOther)
        {
            DriveMark other = new(new DriveId(Guid.NewGuid()), Run: 1, Opened: 0, Count: 1);
            await drives.Bays[0].Drive!.Marks.TrustAsync(run: 1, []);
            await Expect.Ok(drives.Bays[0].Drive!.Marks.RememberAsync([other]));
            await Assert.ThrowsAsync<MissingDrivesException>(async () => await store.LoadAsync(Token));
            return;
        }

        AcceptorState recreated = (await store.LoadAsync(Token))!;

        Assert.Equal(drives.Deployment, recreated.Document.Deployment);
        Assert.Equal(id, Assert.Single(LayoutCodec.Decode(recreated.Document.Content).Drives).Id);
        Assert.Equal(damaged, await File.ReadAllBytesAsync(PathOf(scratch.Paths[0]) + "-damaged", Token));
        await AssertLoadsAsync(scratch, drives, recreated);
    }

    private static string PathOf(string drive) => Path.Combine(drive, "documents", DriveAcceptorStore.Document);

    private static void WriteAsOlderRelease(string[] drives, byte[] content)
    {
        foreach (string path in drives.Select(PathOf))
        {
            File.WriteAllBytes(path + ".new", content);
            File.Move(path + ".new", path, overwrite: true);
        }
    }

    private static async Task AssertLoadsAsync(ScratchDrives scratch, LocalDriveSet drives, AcceptorState expected)
    {
        Assert.Equal(expected, await new DriveAcceptorStore(drives.Bays).LoadAsync(Token));
        Assert.All(scratch.Paths, path => Assert.Equal(AgreementCodec.Encode(expected), File.ReadAllBytes(PathOf(path))));
    }

    private static AcceptorState VoteOf(LocalDriveSet drives, int version)
    {
        StoreLayout layout = LayoutPlanner.PlanFirst([.. drives.Bays.Select(bay => new LayoutDrive(bay.Id, "node"))]);
        Ballot ballot = Ballot.At(DateTimeOffset.UnixEpoch + TimeSpan.FromDays(20_000 + version));
        return new(ballot, ballot, new AgreedDocument(drives.Deployment, version, LayoutCodec.Encode(layout)));
    }
}
