using Cairn.Backup.Files;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cairn.UnitTests.Cli.Backup;

public sealed class DiskSyncTests
{
    /// <summary>A descriptor that is not open stands in for a failing device.</summary>
    [Fact]
    public void A_failed_sync_is_reported()
    {
        using SafeFileHandle closed = new(int.MaxValue, ownsHandle: false);

        Assert.Throws<IOException>(() => DiskSync.SyncFile(closed));
    }

    [Fact]
    public void A_file_system_that_cannot_sync_is_not_a_failure() =>
        Assert.Null(Record.Exception(() => DiskSync.SyncFolder("/proc")));
}
