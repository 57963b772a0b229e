using System.Globalization;
using System.Text.Json;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Chaos;

/// <summary>A drive of a chaos run: an ext4 file system that can be replaced, or used up by other files.</summary>
internal sealed class ChaosDrive(string folder, LoopDrive device) : IAsyncDisposable
{
    // After a drain, one drive holds all shards of its node, which are about 600 MiB after half an hour.
    private const long SizeBytes = 2L << 30;

    // Few enough to use them up within a second.
    private const int Inodes = 16_384;

    // ENOSPC, which .NET reports as the HResult of an IOException.
    private const int NoSpace = 28;

    public string Folder => folder;

    public LoopDrive Device { get; private set; } = device;

    /// <summary>Whether the layout assigns data to this drive.</summary>
    public bool IsActive { get; set; }

    public long UsedBytes
    {
        get
        {
            var space = new DriveInfo(folder);
            return space.TotalSize - space.TotalFreeSpace;
        }
    }

    private string Ballast => Path.Combine(folder, "ballast");

    public static async Task<ChaosDrive> MountAsync(string folder) => new(folder, await CreateDeviceAsync(folder));

    /// <summary>Reads the id under which the layout lists the drive.</summary>
    public string ReadId()
    {
        using JsonDocument format = JsonDocument.Parse(File.ReadAllText(Path.Combine(folder, "format.json")));
        return format.RootElement.GetProperty("drive").GetString()!;
    }

    /// <summary>Replaces the file system with an empty one. The node must be stopped.</summary>
    public async Task WipeAsync()
    {
        await Device.DisposeAsync();
        Device = await CreateDeviceAsync(folder);
    }

    public void UseUpBytes()
    {
        for (long sizeBytes = SizeBytes; sizeBytes >= 4096; sizeBytes /= 2)
        {
            AddBallast(sizeBytes);
        }
    }

    public void UseUpInodes() => AddBallast(sizeBytes: 0);

    public void RemoveBallast() => Directory.Delete(Ballast, recursive: true);

    public ValueTask DisposeAsync() => Device.DisposeAsync();

    private static Task<LoopDrive> CreateDeviceAsync(string folder) =>
        LoopDrive.MountAsync(folder, SizeBytes, inodes: Inodes);

    /// <summary>Creates files of one size until the file system refuses another.</summary>
    private void AddBallast(long sizeBytes)
    {
        Directory.CreateDirectory(Ballast);
        try
        {
            for (int number = 0; number <= Inodes; number++)
            {
                string name = string.Create(CultureInfo.InvariantCulture, $"{sizeBytes}-{number}");
                string path = Path.Combine(Ballast, name);
                File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write, preallocationSize: sizeBytes).Dispose();
            }
        }
        catch (IOException full) when (full.HResult == NoSpace || sizeBytes > 0)
        {
            // This is the goal. A failed preallocation carries no errno.
        }
    }
}
