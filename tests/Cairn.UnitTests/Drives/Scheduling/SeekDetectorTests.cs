using Cairn.Drives.Os;
using Cairn.Drives.Os.Scheduling;
using Xunit;

namespace Cairn.UnitTests.Drives.Scheduling;

public sealed class SeekDetectorTests
{
    private static readonly DeviceCall Read = DeviceCall.Read(4096);

    private readonly SeekDetector _detector = new();
    private double _nowMs;

    [Fact]
    public void A_dozen_seeks_make_a_device_slow_until_it_has_been_quick_for_long()
    {
        Repeat(12, Read, 8);
        Assert.True(_detector.IsSlow);

        Repeat(100, Read, 8);
        Repeat(2000, Read, 0.01, hasSlept: false);
        Repeat(1000, DeviceCall.Sync(0), 0.1);
        Assert.True(_detector.IsSlow);

        Repeat(256, Read, 0.1);
        Assert.False(_detector.IsSlow);
    }

    [Fact]
    public void The_stalls_and_syncs_of_an_SSD_are_not_seeks()
    {
        for (int i = 0; i < 50; i++)
        {
            Repeat(1, Read, 900);
            Repeat(10, DeviceCall.Sync(4096), 6);
            Assert.False(_detector.IsSlow);
        }
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(20, true)]
    public void The_first_flush_after_each_write_decides_whether_a_device_stays_slow(double flushMs, bool isSlow)
    {
        Repeat(100, Read, 8);
        for (int batch = 0; batch < 8; batch++)
        {
            Repeat(1, DeviceCall.Write(1 << 20), 8);
            Repeat(1, DeviceCall.Sync(0), flushMs);
            Repeat(60, DeviceCall.Sync(0), 0.1);
        }

        Assert.Equal(isSlow, _detector.IsSlow);
    }

    [Fact]
    public void Waiting_for_a_processor_is_not_a_seek()
    {
        Repeat(1000, Read, 20, hasSlept: false);

        Assert.False(_detector.IsSlow);
    }

    private void Repeat(int count, DeviceCall call, double ms, bool hasSlept = true)
    {
        for (int i = 0; i < count; i++)
        {
            _detector.Record(call, _nowMs, _nowMs + ms, hasSlept);
            _nowMs += ms;
        }
    }
}
