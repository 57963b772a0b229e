using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Os;
using Cairn.UnitTests.Primitives;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class FailedReadsTests
{
    private readonly HandTime _time = new();

    [Fact]
    public void A_wrong_checksum_is_damage_at_once() =>
        Assert.True(new FailedReads(_time).ShowsDamage(new DriveIoException(DriveFault.Corrupt, "checksum") { IsOfIndex = true }));

    [Fact]
    public void An_error_of_the_device_is_damage_only_if_the_same_read_fails_again_later()
    {
        FailedReads reads = new(_time);
        Assert.False(reads.ShowsDamage(FailAt(0)));
        Assert.False(reads.ShowsDamage(FailAt(0)));
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.False(reads.ShowsDamage(FailAt(4096)));
        Assert.True(reads.ShowsDamage(FailAt(0)));
    }

    private static DriveIoException FailAt(int offset) => new(DriveFault.Io, $"While pread offset {offset}") { IsOfIndex = true };
}
