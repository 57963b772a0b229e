using Cairn.Drives.Commit;
using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Disks;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class ChangeNotesTests
{
    private const int Count = 3 * ChangeNotes.MostInMemory;

    // A scan drains the buffer of the index, and the notes are asked for several times a second.
    [Fact]
    public void Backlog_is_read_in_order_with_few_scans()
    {
        World world = new(1);
        world.Run(() => ReadBacklogAsync(world));
    }

    private static async Task ReadBacklogAsync(World world)
    {
        await using CountingIndex index = new(await SimIndex.OpenAsync(new SimDisk(world, "disk").Mount(), world.Root));
        ChangeNotes notes = new(index, new NoteBundles());
        Assert.Empty(await notes.ListAsync(Ballot.Zero, 1));
        for (int first = 1; first <= Count; first += 1024)
        {
            await WriteAsync(index, notes, first, 1024, isRemoved: false);
        }

        for (int poll = 0; poll < 100; poll++)
        {
            Assert.Equal(BallotOf(1), Assert.Single(await notes.ListAsync(Ballot.Zero, 1)).Ballot);
        }

        Assert.Equal(1, index.Scans);
        for (int first = 1; first <= Count; first += 1024)
        {
            IReadOnlyList<ChangeNote> page = await notes.ListAsync(Ballot.Zero, 1024);
            Assert.Equal(Enumerable.Range(first, 1024).Select(BallotOf), page.Select(note => note.Ballot));
            await WriteAsync(index, notes, first, 1024, isRemoved: true);
        }

        Assert.Empty(await notes.ListAsync(Ballot.Zero, 1));
        Assert.InRange(index.Scans, 2, 10);
    }

    private static Ballot BallotOf(int number) => new((ulong)number, 7);

    private static async Task WriteAsync(CountingIndex index, ChangeNotes notes, int first, int count, bool isRemoved)
    {
        IndexBatch batch = new();
        List<ChangeNote> written = [];
        for (int number = first; number < first + count; number++)
        {
            byte[] key = NoteRow.Key(BallotOf(number));
            RegisterKey register = RegisterKey.Of(RegisterSpace.Objects, new BucketId(1), "k"u8);
            written.Add(new ChangeNote(register, VersionId.Null, BallotOf(number), isRemoved ? ChangeKind.None : ChangeKind.Put));
            if (isRemoved)
            {
                batch.Delete(IndexFamily.System, key);
            }
            else
            {
                batch.Put(IndexFamily.System, key, NoteRow.Encode(key, written[^1]));
            }
        }

        await index.WriteAsync(batch);
        notes.NoteWritten(written);
    }
}
