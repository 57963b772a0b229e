using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Objects.Layout;
using Xunit;

namespace Cairn.UnitTests.Api.Admin;

public sealed class MoveEstimateTests
{
    private const long Gigabyte = 1_000_000_000;

    private static readonly LayoutPlanReport Plan = new()
    {
        Epoch = 1,
        Moves = 75,
        Drives = [DriveOf("a", 100), DriveOf("b", 100), DriveOf("new", 0)],
        Transfers = [new LayoutTransfer("a", "new", 50), new LayoutTransfer("b", "new", 25)],
    };

    private static readonly Dictionary<string, long?> Used = new() { ["a"] = 10 * Gigabyte, ["b"] = 20 * Gigabyte };

    [Fact]
    public void Without_a_large_move_before_it_the_busiest_drive_decides() => Assert.Equal(
        new MoveEstimate(10 * Gigabyte, 200, IsPaceMeasured: false),
        LayoutReports.Estimate(Plan, Used, new MoveCounts(9, 9, 9_000, TimeSpan.FromMinutes(1))));

    [Fact]
    public void After_a_large_move_its_pace_decides() => Assert.Equal(
        new MoveEstimate(10 * Gigabyte, 20, IsPaceMeasured: true),
        LayoutReports.Estimate(Plan, Used, new MoveCounts(9, 9, 2 * Gigabyte, TimeSpan.FromSeconds(4))));

    [Fact]
    public void A_drive_of_unknown_size_gives_no_estimate() =>
        Assert.Null(LayoutReports.Estimate(Plan, new Dictionary<string, long?>(Used) { ["b"] = null }, default));

    private static LayoutDriveReport DriveOf(string id, int holds) =>
        new() { Id = id, Node = id, Weight = 1, Duty = "active", Holds = holds, WillHold = 0 };
}
