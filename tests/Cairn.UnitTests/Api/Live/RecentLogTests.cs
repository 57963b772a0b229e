using Cairn.Admin.Status;
using Cairn.Telemetry;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Cairn.UnitTests.Api.Live;

public sealed class RecentLogTests : IDisposable
{
    private static readonly LogQuestion All = new(LiveLimits.MaxEntries, LogLevel.Trace);

    private readonly RecentLog _log = new(TimeProvider.System);

    [Fact]
    public void The_latest_matching_entries_are_told_with_the_number_of_earlier_ones()
    {
        Write(LogLevel.Error, "drive 1", "drive 2", "link");
        Write(LogLevel.Information, "drive 3");
        LogAnswer answer = _log.Find(new LogQuestion(1, LogLevel.Warning) { Text = "DRIVE" }, "n");
        Assert.Equal(("drive 2", 1), (Assert.Single(answer.Lines).Message, answer.Omitted));
        Assert.Empty(_log.Find(All with { Since = DateTimeOffset.MaxValue }, "n").Lines);
        Assert.Empty(_log.Find(All with { Until = DateTimeOffset.UnixEpoch }, "n").Lines);
    }

    [Fact]
    public void A_follower_gets_each_entry_once_and_is_told_of_those_that_were_overwritten()
    {
        Write(LogLevel.Error, "seen");
        LogQuestion next = All with { After = new() { ["n"] = _log.Find(All, "n").Last } };
        Assert.Empty(_log.Find(next, "n").Lines);
        Assert.Single(_log.Find(All with { After = new() { ["n"] = long.MaxValue } }, "n").Lines);

        Write(LogLevel.Error, [.. Enumerable.Range(0, LiveLimits.MaxEntries + 3).Select(number => $"{number}")]);
        LogAnswer late = _log.Find(next, "n");
        Assert.Equal((LiveLimits.MaxEntries, "3", 3), (late.Lines.Count, late.Lines[0].Message, late.Omitted));
    }

    public void Dispose() => _log.Dispose();

    private void Write(LogLevel level, params string[] messages) =>
        Array.ForEach(messages, message => _log.CreateLogger("test").Log(level, default, message, null, static (text, _) => text));
}
