using Cairn.Objects.Engine.Data;
using Cairn.TestSupport.Memory;
using Xunit;

namespace Cairn.UnitTests.Objects.Data;

public sealed class StripeRunTests
{
    [Fact]
    public void A_run_stays_while_somebody_holds_it()
    {
        StripeRun run = new(offset: 0, length: 100, total: 4);
        Memory<byte> place = run.PlaceOf(0);
        place.Span.Fill(7);
        IDisposable loan = run.TryLend()!;
        run.Dispose();
        Assert.Equal(1, BufferChecks.CountDoubleReturns(run.Dispose));
        run.TryLend()!.Dispose();
        Assert.Equal(7, place.Span[0]);
        loan.Dispose();
        Assert.Equal(BufferChecks.Poison, place.Span[0]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_checked_run_notices_a_change_of_what_was_read_or_computed(bool isComputed)
    {
        using StripeRun run = new(offset: 0, length: 100, total: 4) { IsChecked = true };
        Memory<byte> read = run.PlaceOf(0);
        Memory<byte> computed = run.ComputedPlaceOf(1);
        run.NoteArrived(0);
        run.NoteComputed(1);
        run.Verify();
        (isComputed ? computed : read).Span[99] ^= 1;
        Assert.Throws<BufferCorruptedException>(run.Verify);
    }

    /// <summary>Otherwise a hedge that comes late would return the buffers to the pool a second time.</summary>
    [Fact]
    public void A_run_that_ended_takes_no_holder_again()
    {
        StripeRun run = new(offset: 0, length: 100, total: 4);
        _ = run.PlaceOf(0);
        run.Dispose();
        Assert.Null(run.TryLend());
    }
}
