using Cairn.Drives;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Os;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>A lack of descriptors says nothing about a drive. These tests check the translation of errors, not a real shortage.</summary>
public sealed class DescriptorFaultTests
{
    [Theory]
    [InlineData(23)]
    [InlineData(24)]
    public void Too_many_open_files_make_a_drive_busy(int errno)
    {
        ExpectBusy(OsFault.FromErrno(errno, "Opening"));
        ExpectBusy(OsFault.ToDriveException(new IOException("Too many open files", errno)));
    }

    [Fact]
    public void An_index_whose_table_cannot_be_opened_is_not_taken_for_damaged() => ExpectBusy(RocksDbStatus.ToOpeningException(
        "Corruption: IO error: While open a file for random read: index/000012.sst: Too many open files"));

    private static void ExpectBusy(DriveIoException failure) =>
        Assert.Equal((DriveFault.Busy, true, false), (failure.Fault, failure.IsOutOfResources, failure.IsOfIndex));
}
