using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>A log's files are replayed or kept before the log begins anew, wherever they are.</summary>
public sealed class WalLocationTests : IDisposable
{
    private const string LogName = "log-0000000000000001";

    private static readonly DriveId Drive = new(Guid.AllBitsSet);

    private readonly FolderTree _tree = new("drive/index/ a/ b/");
    private readonly DriveThreads _threads = new("test", count: 1, limit: 4);
    private readonly List<string?> _replayed = [];
    private int _openings;

    private OsDriveFiles Files => new(_tree["drive"], _threads);

    public void Dispose()
    {
        _threads.Dispose();
        _tree.Dispose();
    }

    [Theory]
    [InlineData(null, "a")]
    [InlineData("a", "b")]
    [InlineData("a", null)]
    public async Task A_log_is_replayed_once_when_another_place_is_requested(string? from, string? to)
    {
        await CreateAsync(from);
        foreach (string? place in (string?[])[from, to, to])
        {
            await SettleAsync(place);
        }

        Assert.Equal([GetFolder(from)], _replayed);
        Assert.Equal(GetFolder(to), (await WalSearch.RunOfflineAsync(Files, [])).Place?.Folder);
    }

    [Fact]
    public async Task A_log_that_was_moved_to_the_requested_place_stays_in_use()
    {
        await CreateAsync("a");
        Directory.Move(GetFolder("a")!, GetFolder("b")!);
        await SettleAsync("b");

        Assert.Empty(_replayed);
        Assert.Equal($"b/{Drive}/{LogName}=writes", _tree.List("log-*"));
        WalFinding found = await WalSearch.RunOfflineAsync(Files, []);
        Assert.Equal((GetFolder("b"), true), (found.Place?.Folder, found.IsThere));
    }

    [Fact]
    public async Task A_node_prefers_the_recorded_log_and_a_command_the_given_copy()
    {
        await CreateAsync("a");
        Directory.CreateDirectory(GetFolder("b")!);
        foreach (string path in Directory.GetFiles(GetFolder("a")!))
        {
            File.Copy(path, Path.Join(GetFolder("b"), Path.GetFileName(path)));
        }

        Assert.Equal(GetFolder("b"), (await WalSearch.RunOfflineAsync(Files, [_tree["b"]])).Place?.Folder);
        await SettleAsync("b");
        Assert.Equal([GetFolder("a")], _replayed);
        Assert.True(File.Exists(Path.Join(Assert.Single(Directory.GetDirectories(_tree["b"], "*.replaced-*")), LogName)));
    }

    [Theory]
    [InlineData("cairn-log*")]
    [InlineData("wal-location*")]
    public async Task A_log_is_never_deleted_because_its_marker_or_its_location_is_lost(string lost)
    {
        await CreateAsync("a");
        Array.ForEach(Directory.GetFiles(_tree.Root, lost, SearchOption.AllDirectories), File.Delete);
        await SettleAsync("a");
        Assert.EndsWith($"{LogName}=writes", _tree.List("log-*"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_log_without_its_marker_is_found_by_its_files()
    {
        await CreateAsync("a");
        Array.ForEach(Directory.GetFiles(GetFolder("a")!, WalMarker.FileName + "*"), File.Delete);
        Assert.True((await WalSearch.RunOfflineAsync(Files, [])).IsThere);
        File.Delete(Path.Join(GetFolder("a"), LogName));
        Assert.False((await WalSearch.RunOfflineAsync(Files, [])).IsThere);
    }

    [Theory]
    [InlineData("00000000000000000000000000000000", true)]
    [InlineData("00000000000000000000000000000001", true)]
    [InlineData("00000000000000000000000000000011", false)]
    [InlineData("0000", false)]
    public async Task A_marker_has_a_token_that_differs_in_at_most_one_digit(string token, bool isSame)
    {
        await CreateAsync("a");
        Assert.Equal(isSame, (await WalMarker.ReadAsync(Files.At(GetFolder("a")!), Drive)).Has(token));
    }

    private string? GetFolder(string? parent) => parent is null ? null : _tree[$"{parent}/{Drive}"];

    private WalLocation Open() => new(Files, _tree["drive/index"], new string((char)('0' + _openings++), 32)) { Owner = Drive };

    private async Task CreateAsync(string? parent)
    {
        await Open().CreateAsync(GetFolder(parent));
        await File.WriteAllTextAsync(Path.Join(GetFolder(parent) ?? _tree["drive/index"], LogName), "writes");
    }

    private ValueTask SettleAsync(string? parent) => Open().SettleAsync(GetFolder(parent), folder =>
    {
        _replayed.Add(folder);
        return ValueTask.CompletedTask;
    });
}
