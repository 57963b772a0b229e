using Cairn.Drives.Bays;
using Cairn.Drives.Index;
using Cairn.Drives.Index.RocksDb.Tables;
using Cairn.Drives.Local;
using Cairn.Drives.Mounting;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

// One damaged block of a small table spans many older heads, and the table's filter matches some that it has not replaced.
public sealed class FilterErrorTests : IAsyncDisposable
{
    private const int KeyCount = 1500;

    // With this many keys, the smallest filter errs as often as a large one.
    private const int Changes = 50;

    private static readonly byte[] Content = [1, 2, 3];

    private readonly CopiedDrive _drive = new(hasWalDirectory: false) { Sizes = new() };
    private readonly RegisterEntry[] _entries = new RegisterEntry[KeyCount];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_the_keys_of_a_damaged_block_are_unknown(bool isOfOlderRelease)
    {
        int[] changed = [.. Enumerable.Range(0, Changes).Select(number => number * (KeyCount / Changes))];
        await _drive.ReopenAsync();
        await Task.WhenAll([.. Enumerable.Range(0, KeyCount).Select(number => PutAsync(number, isVersion: number % 4 == 2))]);
        RegisterEntry oldest = _entries[changed[^1]];
        await PutAsync(changed[^1], isVersion: true);
        await _drive.StopAsync();
        if (isOfOlderRelease)
        {
            _drive.RemoveCheckpoint();
        }

        await _drive.ReopenAsync();
        await Task.WhenAll([.. changed[..^1].Select(ChangeAsync)]);
        await HideAsync(KeyOf(changed[^1]), oldest);
        await _drive.StopAsync();
        await DamageNewestHeadsAsync();

        await DriveRepair.RunAsync(_drive.Folder, [], static (_, _) => { }, static _ => { }, Token);

        await _drive.ReopenAsync();
        LocalDrive drive = ((DriveBay)_drive.Drive).Drive!;
        List<int> unknown = [];
        for (int number = 0; number < KeyCount; number++)
        {
            unknown.AddRange(await Expect.Ok(drive.IsUnknownAsync(KeyOf(number), slot: null, isChange: false)) ? [number] : []);
        }

        Assert.Equal(changed, isOfOlderRelease ? unknown.Intersect(changed) : unknown);
        Assert.Equal(isOfOlderRelease, unknown.Count > Changes);
    }

    [Fact]
    public async Task A_key_that_has_only_a_promise_is_unknown_but_not_named()
    {
        await _drive.ReopenAsync();
        await _drive.PrepareAsync(KeyOf(1), _drive.NextBallot());
        await _drive.StopAsync();
        await _drive.ReopenAsync();
        await Task.WhenAll(PutAsync(0, isVersion: false), PutAsync(2, isVersion: false));
        await _drive.StopAsync();
        File.Delete(FindNewestHeads().Path);

        HashSet<RegisterKey> named = [];
        await DriveRepair.RunAsync(_drive.Folder, [], (key, _) => named.Add(key), static _ => { }, Token);

        Assert.Equal([KeyOf(0), KeyOf(2)], named);
        await _drive.ReopenAsync();
        Assert.True(await Expect.Ok(((DriveBay)_drive.Drive).Drive!.IsUnknownAsync(KeyOf(1), slot: null, isChange: false)));
    }

    public ValueTask DisposeAsync() => _drive.DisposeAsync();

    private static RegisterKey KeyOf(int number) => DriveFixture.Key($"k{number:D4}");

    private RegisterEntry CreateEntry(bool isVersion)
    {
        lock (_entries)
        {
            Ballot ballot = _drive.NextBallot();
            return isVersion ? DriveFixture.VersionEntry(ballot, "") : DriveFixture.NullEntry(ballot, "");
        }
    }

    private async Task PutAsync(int number, bool isVersion)
    {
        RegisterEntry entry = CreateEntry(isVersion);
        entry = entry with { Data = [new DataId(entry.Ballot.Clock, 1)] };
        _entries[number] = await _drive.PutAsync(KeyOf(number), entry, Content);
    }

    private Task ChangeAsync(int number, int index)
    {
        RegisterEntry old = _entries[number];
        Ballot ballot = CreateEntry(isVersion: false).Ballot;
        return (index % 5) switch
        {
            0 => PutAsync(number, isVersion: !old.Slot.IsNull),
            1 => _drive.PutAsync(KeyOf(number), DriveFixture.Tombstone(old, ballot)),
            2 => _drive.AcceptAsync(KeyOf(number), DriveFixture.Tombstone(old, ballot)),
            3 => _drive.PutAsync(KeyOf(number), old with { Ballot = ballot, Body = "new tags"u8.ToArray() }),
            _ => _drive.PutAsync(KeyOf(number), CreateEntry(isVersion: true)),
        };
    }

    // A delete marker and the removal of the oldest version leave the number of versions as it was.
    private async Task HideAsync(RegisterKey key, RegisterEntry oldest)
    {
        await _drive.PutAsync(key, CreateEntry(isVersion: true));
        RegisterEntry removal = await _drive.PutAsync(key, DriveFixture.Tombstone(oldest, _drive.NextBallot()));
        await Expect.Ok(_drive.Drive.ForgetAsync(key, removal.Slot, removal.Ballot, Token));
    }

    private (TableFile Table, string Path) FindNewestHeads()
    {
        string index = Path.Combine(_drive.Folder, "index");
        TableFile table = TableInventory.Read(index).Tables.Where(table => table.Family == IndexFamily.Heads).MaxBy(table => table.Number)!;
        return (table, Path.Combine(index, TableFile.NameOf(table.Number)));
    }

    private async Task DamageNewestHeadsAsync()
    {
        (TableFile table, string path) = FindNewestHeads();
        byte[] bytes = await File.ReadAllBytesAsync(path, Token);
        bytes.AsSpan(0, (int)TableProperties.TryRead(path, table.Length)!.Filter!.Value.Offset).Fill(1);
        await File.WriteAllBytesAsync(path, bytes, Token);
    }
}
