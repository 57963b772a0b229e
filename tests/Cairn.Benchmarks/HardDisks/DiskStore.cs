using System.Net;
using Cairn.Benchmarks.Http;
using Cairn.Benchmarks.Minio;

namespace Cairn.Benchmarks.HardDisks;

/// <summary>One server on four modelled disks, which have no delays until the measurement begins.</summary>
/// <remarks>Ownership: disposing ends the server and removes the disks.</remarks>
internal sealed class DiskStore(string program, StoreKind kind, HardDiskOptions options) : IAsyncDisposable
{
    // After this time, the bookkeeping for earlier writes has ended.
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(10);

    private readonly string _folder = ServerProcess.PickFolder("/dev/shm");
    private readonly List<ModelDisk> _disks = [];
    private ComparedStore? _server;
    private MemoryGroup? _memory;

    public StoreKind Kind => kind;

    public IReadOnlyList<ModelDisk> Disks => _disks;

    public IEnumerable<string?> Log => _server!.Log;

    public Task CreateAsync()
    {
        for (int number = 1; number <= 4; number++)
        {
            _disks.Add(new ModelDisk($"{_folder}/drive{number}"));
            _disks[^1].Create(options.Model);
        }

        return StartAsync();
    }

    /// <summary>Applies from the next start.</summary>
    public void LimitMemory(int mebibytes) => _memory = new MemoryGroup(mebibytes);

    /// <summary>Starts the server with nothing cached.</summary>
    public Task StartAsync()
    {
        _disks.ForEach(disk => disk.Remount());
        string[] sync = kind == StoreKind.Minio ? ["env", $"MINIO_FS_OSYNC={options.MinioSync}"] : [];
        _server = new ComparedStore(program, kind, Protection.Default, _folder);
        return _server.StartAsync([new NodePlace(IPAddress.Loopback, [.. _memory?.Launcher ?? [], .. sync])], StoreShape.OneNode);
    }

    /// <summary>Writes the objects that the arguments describe, and stops the server.</summary>
    public async Task FillAndStopAsync(string objects)
    {
        await LoadAsync($"--op get -c 16 --operations 1 {objects}");
        await Task.Delay(Rest);
        await StopAsync();
    }

    /// <summary>Stops the server, and turns the delays off.</summary>
    public async Task StopAsync()
    {
        _disks.ForEach(disk => disk.Send("fast"));
        await _server!.FirstNode.StopAsync();
        await _server.DisposeAsync();
        _server = null;
    }

    public async Task RestAndSlowDownAsync()
    {
        await Task.Delay(Rest);
        SlowDown();
    }

    public void SlowDown()
    {
        _disks.ForEach(disk => SystemCommand.Run("sync", "--file-system", disk.Folder));
        _disks.ForEach(disk => disk.Send("slow"));
    }

    public DiskCounts Count() => DiskCounts.Sum([.. _disks.Select(disk => disk.Send("count"))]);

    public Task<LoadReport> LoadAsync(string arguments) =>
        LoadGenerator.RunAsync(_server!.FirstNode, $"--keep --warmup 0s {arguments}");

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _disks.ForEach(disk => disk.Dispose());
        _memory?.Dispose();
        Directory.Delete(_folder, recursive: true);
    }
}
