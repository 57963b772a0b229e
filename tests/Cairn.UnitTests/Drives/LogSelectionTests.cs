using Cairn.Drives.Index.Log;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>Which files continue an index. A stale file would undo writes, and an omitted one would lose them.</summary>
/// <remarks>See: ScriptedLog for the notation. An expectation lists the replayed files, and "lossy" if a loss must be reported.</remarks>
public sealed class LogSelectionTests
{
    [Theory]
    [InlineData("log=2!", "1@0A: a=1 | 2@2A: a=2 | 3@4A: a=3", "2 3")]
    [InlineData("log=2!", "3@4A: a=3", "3 lossy")]
    [InlineData("log=2!", "", "lossy")]
    [InlineData("log=2", "", "")]
    [InlineData("log=2 synced=2:2", "", "lossy")]
    [InlineData("log=2! synced=2:2", "2@0A: a=1", "2")]
    [InlineData("log=2! synced=2:3", "2@0A: a=1", "2 lossy")]
    [InlineData("log=2!", "2@0A~: a=1 | 3@2A: a=2", "2 3 lossy")]
    [InlineData("log=2", "2@0B~: a=1 | 3@0A: a=2", "3 lossy")]
    [InlineData("log=2!", "2@0A: a=1 | 3@2A~: a=2", "2 3 lossy")]
    [InlineData("log=2!", "2@0A: a=1 | 4@2B~: a=2", "2")]
    [InlineData("log=2!", "2@0A: a=1 | 3@2: a=2 X", "2")]
    [InlineData("log=2!", "2@0A: a=1 | 3@2B: a=2", "2")]
    [InlineData("log=2", "2@0B: a=1", "")]
    [InlineData("log=2 highest=5", "1@0: highest=6", "1")]
    [InlineData("log=2", "1@0: a=1 | 3@0: b=1", "lossy")]
    public void A_checkpoint_names_the_files_of_its_opening(string index, string files, string expected) =>
        Assert.Equal(expected, Select(index, files));

    [Theory]
    [InlineData("2@0B: a=1", "lossy")]
    [InlineData("2@0B: X", "lossy")]
    [InlineData("2@0B:", "")]
    [InlineData("1@0B: a=1", "")]
    [InlineData("2@0: highest=4", "")]
    public void An_external_log_that_has_moved_on_without_its_index_is_a_loss(string files, string expected) =>
        Assert.Equal(expected, Select("log=2 highest=5", files, isExternal: true));

    [Theory]
    [InlineData("highest=5", "1@0A: highest=5 | 2@0B: highest=6 | 3@2B: a=1 | 4@0C:", "2 3")]
    [InlineData("highest=5", "1@0A: highest=4", "")]
    [InlineData("highest=5", "1@0: highest=4 | 3@0: highest=6", "3")]
    [InlineData("synced=1:3", "1@0A: a=1", "1 lossy")]
    public void A_lost_checkpoint_is_replaced_by_the_last_opening_that_wrote(string index, string files, string expected)
    {
        using ScriptedLog log = new(index, files);
        Assert.Equal(expected, Describe(LogSelection.Guess(log.Files, log.FindRow), log));
    }

    [Theory]
    [InlineData("highest=5", "1@0: highest=6", "1")]
    [InlineData("highest=5", "1@0: highest=5", "1")]
    [InlineData("highest=5", "1@0: highest=4", "")]
    [InlineData("highest=5 floor=3", "1@0: highest=6 floor=2", "")]
    [InlineData("highest=5 floor=3 stopped", "1@0: highest=6 floor=3", "1")]
    [InlineData("highest=5 stopped", "1@0: highest=5", "")]
    [InlineData("highest=5 stopped", "1@0: highest=5 stopped", "1")]
    [InlineData("highest=5 stopped", "1@0: -stopped highest=5", "")]
    [InlineData("identity mark=5", "1@0: mark=6 mark=7 mark=8", "1")]
    [InlineData("identity mark=5", "1@0: highest=1 mark=7", "lossy")]
    [InlineData("identity mark=5", "1@0: mark=7!", "1")]
    [InlineData("identity", "1@0: mark=1", "1")]
    [InlineData("identity", "1@0: mark=2", "lossy")]
    public void Without_a_checkpoint_the_counters_show_the_age_of_a_file(string index, string files, string expected) =>
        Assert.Equal(expected, Select(index, files));

    [Theory]
    [InlineData("1@0: highest=4 a=1 | 2@2: highest=6", "1 2")]
    [InlineData("1@0: highest=4 | 2@1: highest=6 a=1", "1 2")]
    [InlineData("1@0A: highest=4 | 2@2A: highest=6", "1 2")]
    [InlineData("1@0: highest=6 | 2@1: highest=6", "1 2")]
    [InlineData("1@0: highest=4 | 2@5: highest=6", "2")]
    [InlineData("1@0: highest=4 | 3@1: highest=6", "3")]
    [InlineData("1@0: highest=6 floor=1 | 2@2: highest=4 floor=2", "1")]
    [InlineData("1@0: a=1 | 3@0: highest=5", "3")]
    [InlineData("1@0: highest=5 | 3@0: highest=6", "3")]
    [InlineData("1@0: highest=6 | 3@0: a=1", "1 lossy")]
    [InlineData("1@0: a=1 | 3@0: b=1", "lossy")]
    [InlineData("1@0: highest=6 | 3@0: X", "1 lossy")]
    public void Without_a_checkpoint_only_the_newest_series_of_files_is_replayed(string files, string expected) =>
        Assert.Equal(expected, Select("highest=5", files));

    [Theory]
    [InlineData("a=5", "a=5", "1")]
    [InlineData("a=5 b=5", "a=6 b=4", "")]
    [InlineData("S=9", "S=1", "1")]
    [InlineData("floor=5", "a=5", "")]
    [InlineData("floor=5", "a=6", "1")]
    [InlineData("floor=5", "a=4 floor=5", "1")]
    [InlineData("a=7 b=1", "a=5 a=6 -a b=5 -b", "")]
    [InlineData("a=6", "a=5 a=6 a=4 -a", "1")]
    [InlineData("a=5", "a=6 -a", "1")]
    [InlineData("a=5", "a=4", "")]
    [InlineData("a=5", "a=6", "1")]
    [InlineData("a=9", "-a a=2", "1")]
    [InlineData("a=6", "a=6 a=1?", "1")]
    [InlineData("stopped floor=3 a=5 b=1", "-stopped -a -b -S", "lossy")]
    [InlineData("stopped floor=3 a=5 S=1", "-stopped -a -S -T", "1")]
    [InlineData("stopped floor=3 a=5", "-stopped -a", "lossy")]
    [InlineData("stopped floor=3 a=3", "-stopped -a", "1")]
    [InlineData("floor=3 a=5", "-a", "1")]
    [InlineData("stopped highest=1 a=5", "highest=1 stopped -a", "1")]
    public void Without_a_higher_counter_the_heads_show_the_age_of_a_file(string index, string rows, string expected) =>
        Assert.Equal(expected, Select(index, $"1@0: {rows}"));

    private static string Select(string index, string files, bool isExternal = false)
    {
        using ScriptedLog log = new(index, files);
        LogSelection selection = LogSelection.Read(log.Files, log.FindRow, isExternal);
        Assert.Equal(log.Files.List(), selection.Replayed.Concat(selection.Ignored).Order());
        Assert.Subset(selection.Ignored.ToHashSet(), selection.Unrelated.ToHashSet());
        return Describe(selection, log);
    }

    private static string Describe(LogSelection selection, ScriptedLog log) =>
        $"{string.Join(' ', selection.Replayed)} {(selection.IsWhole(log.Files) ? "" : "lossy")}".Trim();
}
