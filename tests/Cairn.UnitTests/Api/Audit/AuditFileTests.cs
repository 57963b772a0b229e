using System.Text;
using Cairn.Telemetry.Audit;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Api.Audit;

public sealed class AuditFileTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-audit-").FullName;
    private readonly SetTime _time = new();

    private string LogPath => Path.Combine(_folder, "audit");

    [Fact]
    public void Files_are_put_aside_by_size_and_the_oldest_go()
    {
        AuditFile file = new(LogPath, new AuditRotation(10, TimeSpan.FromDays(1), Files: 2), _time);
        File.WriteAllText(LogPath + ".notes", "of somebody else");
        for (int number = 1; number <= 5; number++)
        {
            file.Append(Encoding.UTF8.GetBytes($"line-{number}\n"));
            _time.Now += TimeSpan.FromSeconds(1);
        }

        Assert.Equal("line-5\n", File.ReadAllText(LogPath));
        Assert.Equal(
            ["line-3\n", "line-4\n", "of somebody else"],
            Finished().Select(File.ReadAllText));
    }

    [Fact]
    public async Task A_flood_of_anonymous_requests_does_not_displace_the_records_of_users()
    {
        AuditOptions options = new() { File = LogPath, Rotation = new(40, TimeSpan.FromDays(1), Files: 1) };
        await using (AuditLog log = AuditLog.Open(options, _time, NullLogger.Instance)!)
        {
            log.Append("user 1\n"u8);
            for (int number = 0; number < 9; number++)
            {
                log.Append("flood\n"u8, isAnonymous: true);
            }

            log.Append("user 2\n"u8);
        }

        Assert.Equal("user 1\nflood\nflood\nflood\nuser 2\n", File.ReadAllText(LogPath));
        Assert.Equal(string.Concat(Enumerable.Repeat("flood\n", 6)), File.ReadAllText(LogPath + ".anonymous"));
    }

    [Fact]
    public void Each_day_gets_a_file_of_its_own()
    {
        AuditFile file = new(LogPath, new AuditRotation(1 << 20, TimeSpan.FromDays(1), Files: 2), _time);
        file.Append("today\n"u8);
        File.SetLastWriteTimeUtc(LogPath, _time.Now.UtcDateTime);
        file.Append("later\n"u8);
        Assert.Equal("today\nlater\n", File.ReadAllText(LogPath));
        File.SetLastWriteTimeUtc(LogPath, _time.Now.UtcDateTime);
        _time.Now += TimeSpan.FromDays(1);
        file.Append("tomorrow\n"u8);
        Assert.Equal("tomorrow\n", File.ReadAllText(LogPath));
        Assert.Equal("today\nlater\n", File.ReadAllText(Assert.Single(Finished())));
    }

    [Fact]
    public void Another_program_may_rename_or_truncate_the_file_at_any_time()
    {
        AuditFile file = new(LogPath, rotation: null, _time);
        file.Append("1\n"u8);
        File.Move(LogPath, LogPath + ".1");
        file.Append("2\n"u8);
        Assert.Equal(("1\n", "2\n"), (File.ReadAllText(LogPath + ".1"), File.ReadAllText(LogPath)));
        File.WriteAllText(LogPath, "");
        file.Append("3\n"u8);
        Assert.Equal("3\n", File.ReadAllText(LogPath));
        Assert.Equal(
            UnixFileMode.None, File.GetUnixFileMode(LogPath) & (UnixFileMode.OtherRead | UnixFileMode.OtherWrite));
    }

    [Fact]
    public void A_line_that_was_cut_off_does_not_spoil_the_next()
    {
        File.WriteAllText(LogPath, "{\"version\":");
        new AuditFile(LogPath, rotation: null, _time).Append("whole\n"u8);
        Assert.Equal("{\"version\":\nwhole\n", File.ReadAllText(LogPath));
    }

    [Theory]
    [InlineData("100MiB,24h,10", 100, 24, 10)]
    [InlineData(" 1mib, 1H, 1000 ", 1, 1, 1000)]
    public void Rotation_is_size_period_and_count(string text, int mebibytes, int hours, int files)
    {
        Assert.True(AuditRotation.TryParse(text, out AuditRotation? rotation));
        Assert.Equal(new AuditRotation((long)mebibytes << 20, TimeSpan.FromHours(hours), files), rotation);
    }

    [Theory]
    [InlineData("")]
    [InlineData("on")]
    [InlineData("100,24,10")]
    [InlineData("0MiB,24h,10")]
    [InlineData("100MiB,0h,10")]
    [InlineData("100MiB,24h,0")]
    [InlineData("100MiB,24h,-1")]
    [InlineData("100MiB,24h,10,10")]
    [InlineData("99999999999MiB,24h,10")]
    public void Anything_else_is_refused(string text) => Assert.False(AuditRotation.TryParse(text, out _));

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private IEnumerable<string> Finished() =>
        Directory.EnumerateFiles(_folder).Where(path => path != LogPath).Order(StringComparer.Ordinal);

    private sealed class SetTime : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = DateTimeOffset.UtcNow;

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
