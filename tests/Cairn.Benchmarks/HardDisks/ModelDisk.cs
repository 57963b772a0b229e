using System.Diagnostics;
using Cairn.Benchmarks.Http;

namespace Cairn.Benchmarks.HardDisks;

/// <summary>One modelled disk with XFS, which is mounted at a path.</summary>
/// <remarks>Ownership: disposing removes the mounts, the device and the model. The caller removes the files.</remarks>
internal sealed class ModelDisk(string path) : IDisposable
{
    private static readonly string Program = Path.Combine(AppContext.BaseDirectory, "disk-model");

    private readonly string _modelFile = $"{path}.model";
    private Process? _model;
    private string? _device;
    private bool _isServing;
    private bool _isMounted;

    public string Folder => path;

    public static void Compile()
    {
        string source = Path.Combine(RepositoryRoot.Find(), "tests/Cairn.Benchmarks/HardDisks/disk-model.c");
        SystemCommand.Run("cc", "-O2", "-Wall", "-Werror", "-pthread", "-o", Program, source, "-lfuse3", "-lm");
    }

    /// <summary>Creates the disk, which has no delays at first.</summary>
    public void Create(string model)
    {
        string image = $"{path}.image";
        Directory.CreateDirectory(path);
        File.WriteAllBytes(_modelFile, []);
        SystemCommand.Run("truncate", "--size", "40G", image);

        // The model must outlive an interrupted server, and must not wait for a processor.
        string[] arguments = ["--ignore-signal=INT,TERM,HUP", "nice", "-n", "-15", Program, image, _modelFile, model];
        _model = Process.Start(
            new ProcessStartInfo("env", arguments) { RedirectStandardInput = true, RedirectStandardOutput = true });
        Send("fast");
        _isServing = true;

        // Only with direct I/O does a loop device pass on several requests at once.
        string direct = model == "queued" ? "--direct-io=on" : "--direct-io=off";
        _device = SystemCommand.Run("losetup", "--find", "--show", direct, _modelFile);
        Erase();
    }

    /// <summary>Sends a command to the model, and returns its counts.</summary>
    public string Send(string command)
    {
        _model!.StandardInput.WriteLine(command);
        return _model.StandardOutput.ReadLine()
            ?? throw new InvalidOperationException("The disk model has exited. It needs /dev/fuse.");
    }

    public void Erase()
    {
        Unmount();
        SystemCommand.Run("mkfs.xfs", "-q", "-f", "-K", _device!);
        Remount();
    }

    /// <summary>Mounts the file system again, so that nothing of it is cached.</summary>
    public void Remount()
    {
        Unmount();
        SystemCommand.Run("mount", "-o", "noatime", _device!, path);
        _isMounted = true;
    }

    public void Dispose()
    {
        if (_isServing)
        {
            Send("fast");
            Unmount();
            if (_device is not null)
            {
                SystemCommand.Run("losetup", "--detach", _device);
            }

            SystemCommand.Run("umount", "--lazy", _modelFile);
        }

        _model?.Kill();
        _model?.Dispose();
    }

    private void Unmount()
    {
        if (_isMounted)
        {
            SystemCommand.Run("umount", path);
            _isMounted = false;
        }
    }
}
