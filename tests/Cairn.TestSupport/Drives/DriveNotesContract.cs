using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;
using static Cairn.TestSupport.Drives.DriveFixture;

namespace Cairn.TestSupport.Drives;

/// <summary>Notes for the change log.</summary>
internal static class DriveNotesContract
{
    public static async Task Commit_that_asks_for_it_leaves_a_note_until_it_is_cleared(DriveFixture drive)
    {
        RegisterEntry one = await CommitAsync(drive, "one", ChangeKind.Put);
        RegisterEntry two = await CommitAsync(drive, "two", ChangeKind.Removal);
        await CommitAsync(drive, "three", ChangeKind.None);
        await drive.ReopenAsync();
        ChangeNote noted = new(Key("one"), one.Slot, one.Ballot, ChangeKind.Put);
        ChangeNote other = new(Key("two"), two.Slot, two.Ballot, ChangeKind.Removal);
        Expect.That((await ListAsync(drive)).SequenceEqual([noted, other]));
        Expect.That((await ListAsync(drive, one.Ballot)).SequenceEqual([other]));
        Expect.That((await ListAsync(drive, limit: 1)).SequenceEqual([noted]));
        await Expect.Ok(drive.Drive.ClearNotesAsync([one.Ballot], default));
        Expect.That((await ListAsync(drive)).SequenceEqual([other]));
        await drive.ReopenAsync();
        Expect.That((await ListAsync(drive)).SequenceEqual([other]));
    }

    public static async Task Commit_that_comes_again_leaves_no_second_note(DriveFixture drive)
    {
        RegisterEntry entry = await CommitAsync(drive, "k", ChangeKind.Put);
        await Expect.Ok(drive.Drive.ClearNotesAsync([entry.Ballot], default));
        await Expect.Ok(drive.Drive.CommitAsync(
            new CommitRequest(Key("k"), entry.Slot, entry.Ballot, []) { Noted = ChangeKind.Put }, default));
        Expect.Equal(0, (await ListAsync(drive)).Count);
    }

    public static async Task Origin_of_a_note_lasts_as_long_as_the_note(DriveFixture drive)
    {
        ChangeNote named = new(Key("migrated"), new VersionId(drive.NextBallot()), drive.NextBallot(), ChangeKind.Removal)
        {
            Origin = new Guid("5f1d7e0a-3c52-4b8e-9a41-0c6d2e7f8b93"),
        };
        ChangeNote plain = new(Key("own"), VersionId.Null, drive.NextBallot(), ChangeKind.Put);
        await Expect.Ok(drive.Drive.AddNotesAsync([named, plain], default));
        await drive.ReopenAsync();
        Expect.That((await ListAsync(drive, limit: 1)).SequenceEqual([named]));
        Expect.That((await ListAsync(drive)).SequenceEqual([named, plain]));

        await Expect.Ok(drive.Drive.ClearNotesAsync([named.Ballot], default));
        await drive.ReopenAsync();
        Expect.That((await ListAsync(drive)).SequenceEqual([plain]));
    }

    public static async Task Notes_of_other_drives_are_taken_over(DriveFixture drive)
    {
        ChangeNote note = new(Key("gone"), VersionId.Null, drive.NextBallot(), ChangeKind.DeleteMarker);
        await Expect.Ok(drive.Drive.AddNotesAsync([note], default));
        await Expect.Ok(drive.Drive.AddNotesAsync([note], default));
        Expect.That((await ListAsync(drive)).SequenceEqual([note]));
    }

    private static async Task<RegisterEntry> CommitAsync(DriveFixture drive, string key, ChangeKind kind)
    {
        RegisterEntry entry = VersionEntry(drive.NextBallot(), key);
        await drive.AcceptAsync(Key(key), entry);
        await Expect.Ok(drive.Drive.CommitAsync(new CommitRequest(Key(key), entry.Slot, entry.Ballot, []) { Noted = kind }, default));
        return entry;
    }

    private static Task<IReadOnlyList<ChangeNote>> ListAsync(DriveFixture drive, Ballot after = default, int limit = 100) =>
        Expect.Ok(drive.Drive.ListNotesAsync(after, limit, default));
}
