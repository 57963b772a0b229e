using Cairn.Federation.Transfers;
using Cairn.Objects.Sites;
using Xunit;

namespace Cairn.UnitTests.Sites;

public sealed class TransferWindowTests
{
    private const int Run = PieceRange.MostBytes;
    private const long Memory = 64 << 20;

    [Theory]
    [InlineData(125_000_000, 80)]
    [InlineData(125_000_000, 400)]
    [InlineData(12_500_000, 80)]
    [InlineData(12_500_000, 400)]
    [InlineData(2_000_000, 200)]
    public void A_long_transfer_keeps_the_link_busy_and_its_queue_short(long bytesPerSecond, int milliseconds)
    {
        var roundTrip = TimeSpan.FromMilliseconds(milliseconds);
        var sending = TimeSpan.FromSeconds((double)Run / bytesPerSecond);
        TransferWindow window = new();
        Queue<(TimeSpan Asked, long Window, TimeSpan Arrives)> inFlight = [];
        TimeSpan now = TimeSpan.Zero, last = roundTrip, idle = TimeSpan.Zero, longestWait = TimeSpan.Zero;
        for (int received = 0; received < 2_000; received++)
        {
            for (long bytes = window.GetBytes(Memory, roundTrip); (inFlight.Count + 1L) * Run <= bytes;)
            {
                TimeSpan begins = now + roundTrip > last ? now + roundTrip : last;
                idle += begins - last;
                last = begins + sending;
                inFlight.Enqueue((now, bytes, last));
            }

            (TimeSpan asked, long then, now) = inFlight.Dequeue();
            window.NoteResponse(Run, then, now - asked, Memory, roundTrip);
            longestWait = received > 1_000 && now - asked > longestWait ? now - asked : longestWait;
        }

        Assert.InRange(idle / now, 0, 0.01);
        Assert.InRange(longestWait, roundTrip, (4 * roundTrip) + TimeSpan.FromSeconds(0.8));
    }
}
