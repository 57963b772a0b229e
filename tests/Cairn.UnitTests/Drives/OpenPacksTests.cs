using Cairn.Drives.Index;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Os;
using Xunit;

namespace Cairn.UnitTests.Drives;

// Each pack holds one value. The open files are counted in the kernel's list of this process.
public sealed class OpenPacksTests : IDisposable
{
    private const int Packs = 40;
    private const int MaxOpen = 4;
    private const int ValueBytes = 8;

    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-packs-").FullName;
    private readonly PackStore _store;

    public OpenPacksTests()
    {
        long[] numbers = [.. Enumerable.Range(1, Packs).Select(number => (long)number)];
        Array.ForEach(numbers, number => File.WriteAllBytes(PathOf(number), BitConverter.GetBytes(number)));
        _store = PackStore.Open(
            _folder, numbers.Select(number => (number, (long)ValueBytes, 0L)), isReadOnly: false, MaxOpen);
    }

    [Fact]
    public async Task Readers_that_close_each_others_packs_get_their_values_and_leave_few_files_open()
    {
        Assert.Equal(MaxOpen + 1, ListOpen().Length);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(seed => Task.Run(() =>
        {
            Random random = new(seed);
            for (int i = 0; i < 2000; i++)
            {
                AssertValue(random.Next(1, Packs + 1));
            }
        })));

        Assert.Equal(MaxOpen + 1, ListOpen().Length);
        _store.Dispose();
        Assert.Null(_store.TryRead(PlaceOf(1)));
        Assert.Empty(ListOpen());
    }

    [Fact]
    public void The_last_pack_stays_writable_until_the_next_one_is_created()
    {
        for (int i = 0; i < 2 * MaxOpen; i++)
        {
            Pack pack = _store.Create();
            pack.Append([BitConverter.GetBytes(pack.Number)]);
            for (long number = 1; number <= pack.Number; number++)
            {
                AssertValue(number);
            }

            pack.Sync();
        }

        Assert.Equal(MaxOpen + 1, ListOpen().Length);
    }

    [Fact]
    public void A_read_that_must_not_wait_opens_no_file()
    {
        Assert.False(_store.Find(1)!.TryReadCached(0, new byte[ValueBytes]));
        Assert.DoesNotContain(PathOf(1), ListOpen());
    }

    [Fact]
    public void A_closed_pack_whose_file_has_vanished_is_neither_read_nor_counted_as_emptied()
    {
        File.Delete(PathOf(1));
        Assert.Null(_store.TryRead(PlaceOf(1)));

        Assert.All(_store.Packs, pack => pack.Live = pack.Number == 1 ? 0 : ValueBytes);
        Assert.Empty(new PackCollector(new PackWriter(_store, _ => null, packBytes: 1 << 20)).Step());
        Assert.True(_store.Find(1) is { IsDamaged: true, IsEmptied: false });
    }

    [Fact]
    public void A_collection_that_runs_out_of_descriptors_continues_at_the_same_entry()
    {
        List<PackPlace> places = [];
        int lookups = 0;
        Pack victim = _store.Create();
        PackWriter writer = new(
            _store,
            key => ++lookups == 2 ? throw OsFault.FromErrno(24, "Opening") : places[key.Span[0]].Encode(),
            packBytes: 1);
        places.AddRange([writer.Append([0], new byte[ValueBytes]), writer.Append([1], new byte[ValueBytes])]);
        writer.Flush();
        writer.Append([2], new byte[ValueBytes]);
        Assert.All(_store.Packs, pack => pack.Live = pack == victim ? 0 : ValueBytes);
        PackCollector collector = new(writer);

        Assert.Equal(0, Assert.Single(collector.Step(), change => change.Key.Length == 1).Key.Span[0]);
        Assert.True(collector.IsStalled && victim is { IsDamaged: false, IsEmptied: false });
        Assert.Equal(1, Assert.Single(collector.Step(), change => change.Key.Length == 1).Key.Span[0]);
        Assert.True(!collector.IsStalled && victim.IsEmptied);
    }

    [Fact]
    public void Values_stay_in_their_rows_until_a_descriptor_is_free_for_a_new_pack()
    {
        const int IoError = 5;
        const int TooManyFiles = 24;
        Queue<int> errors = new([TooManyFiles]);
        PackWriter writer = new(_store, _ => null, packBytes: 1)
        {
            CreatePack = () =>
                errors.TryDequeue(out int error) ? throw OsFault.FromErrno(error, "open") : _store.Create(),
        };
        byte[] value = new byte[PackWriter.LeastValue];
        new Random(1).NextBytes(value);

        Assert.All(Stow(), change => Assert.Equal(value, change.Value.ToArray()));
        Assert.True(PackPlace.TryDecode(Stow()[1].Value.Span, out PackPlace place));
        Assert.Equal(value, _store.TryRead(place));
        errors.Enqueue(IoError);
        Assert.Throws<DriveIoException>(Stow);

        List<IndexChange> Stow()
        {
            IndexChange change = new(IndexFamily.Shards, new byte[16], value, false);
            List<IndexChange> changes = [change, change with { Key = value.AsMemory(0, 16) }];
            writer.Stow(changes, mayReplace: false);
            return changes;
        }
    }

    public void Dispose()
    {
        _store.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static PackPlace PlaceOf(long number) => new(number, 0, ValueBytes);

    private void AssertValue(long number) =>
        Assert.Equal(number, BitConverter.ToInt64(_store.TryRead(PlaceOf(number))));

    private string PathOf(long number) => Path.Join(_folder, $"pack-{number:x16}");

    private string[] ListOpen() =>
    [
        .. Directory.GetFiles("/proc/self/fd")
            .Select(path => new FileInfo(path).LinkTarget ?? "")
            .Where(target => target.Contains(Path.GetFileName(_folder) + "/pack-", StringComparison.Ordinal)),
    ];
}
