using Cairn.Drives;
using Cairn.Drives.Commit;
using Cairn.Drives.Local;
using Cairn.Testing.Drives;
using Cairn.TestSupport.Drives;

namespace Cairn.UnitTests.Drives;

/// <summary>The drive of Cairn.Testing.</summary>
internal sealed class MemoryDriveFixture(LocalDriveParts parts) : DriveFixture
{
    public override IDrive Drive { get; protected set; } = null!;

    public static async Task<MemoryDriveFixture> StartAsync()
    {
        LocalDriveParts formatted = await MemoryDrive.FormatAsync(TimeProvider.System, new PoolWork());
        return new MemoryDriveFixture(formatted) { Drive = await LocalDrive.OpenAsync(formatted) };
    }

    public override async Task ReopenAsync()
    {
        await Drive.DisposeAsync();
        Drive = await LocalDrive.OpenAsync(parts);
    }

    public override ValueTask DisposeAsync() => Drive.DisposeAsync();
}
