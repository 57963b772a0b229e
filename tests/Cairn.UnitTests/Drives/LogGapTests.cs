using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Index;
using Cairn.Drives.Local;
using Cairn.Drives.Losses;
using Cairn.Drives.Mounting;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

// Opens a real drive whose log has lost a record in its middle.
public sealed class LogGapTests : IAsyncDisposable
{
    private static readonly RegisterKey Key = DriveFixture.Key("key");

    private readonly CopiedDrive _drive = new(hasWalDirectory: false);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private LocalDrive Local => ((DriveBay)_drive.Drive).Drive!;

    [Fact]
    public async Task A_start_reports_the_period_of_the_gap_and_counts_only_the_versions_that_are_left()
    {
        RegisterEntry[] versions = await OpenWithGapAsync();

        LossReport report = LossReport.Decode(
            await Expect.Ok(_drive.Drive.ListMissedAsync(LossReport.Mark, after: null, limit: 2, Token)), isRecovering: true);
        BallotWindow gap = new(versions[1].Ballot, versions[2].Ballot);
        Assert.Equal(new LossReport(gap, gap), report);
        Assert.Equal(DriveState.Recovering, _drive.Drive.State);
        await _drive.StopAsync();
        await using OfflineDrive stopped = await OfflineDrive.OpenAsync(_drive.Folder);
        byte[]? head = await stopped.Index.GetAsync(IndexFamily.Heads, Key.Encoded);
        Assert.Equal(2, RegisterHead.Decode(Key.Encoded.Span, head).VersionCount);
    }

    [Fact]
    public async Task A_lost_promise_outlasts_its_range()
    {
        RegisterEntry[] versions = await OpenWithGapAsync();
        await Expect.Ok(_drive.Drive.EndRecoveryAsync(Token));
        foreach (LostRange range in Local.Damage.Ranges)
        {
            await Expect.Ok(Local.Damage.EndAsync(range));
        }

        AcceptReply late = await _drive.AcceptAsync(DriveFixture.Key("other"), DriveFixture.NullEntry(versions[1].Ballot, "late"));

        Assert.False(late.IsAccepted);
    }

    public ValueTask DisposeAsync() => _drive.DisposeAsync();

    // The lost record is the commit of the second version, which moves the first one out of the head.
    private async Task<RegisterEntry[]> OpenWithGapAsync()
    {
        await _drive.ReopenAsync();
        RegisterEntry[] versions = [.. Enumerable.Range(0, 4).Select(n => DriveFixture.VersionEntry(_drive.NextBallot(), $"body {n}"))];
        foreach (RegisterEntry version in versions)
        {
            await _drive.PutAsync(Key, version);
        }

        _drive.Copy();
        await _drive.SwitchToCopyAsync();
        string log = Assert.Single(_drive.List("log-*"));
        byte[] bytes = await File.ReadAllBytesAsync(log, Token);
        bytes.AsSpan(bytes.AsSpan().LastIndexOf("body 0"u8), "body 0".Length).Clear();
        await File.WriteAllBytesAsync(log, bytes, Token);
        await _drive.ReopenAsync();
        return versions;
    }
}
