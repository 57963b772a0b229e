using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Cairn.Benchmarks.Measurement;

namespace Cairn.Benchmarks.Http;

/// <summary>Four drives of one file system: mounted from loop devices whose images lie in memory, or folders in memory.</summary>
/// <remarks>
/// The images get all their memory at once. So a lack of it shows before anything is measured, and the first write to a block
/// costs as much as the second. A loop device ends with its mount.
/// Ownership: disposing unmounts the drives and removes the images.
/// </remarks>
internal sealed class DriveMounts : IDisposable
{
    /// <summary>A folder in memory, or what is made on loop devices.</summary>
    public static readonly string[] FileSystems = ["ext4", "xfs", "tmpfs"];

    private const int Drives = 4;

    // Holds the large objects of a run, those of its warm-up, and the 256 MiB that a drive keeps free.
    private const long DriveBytes = 2L << 30;

    // For the node, the load generator, and what the page cache needs to be more than a queue.
    private const long OtherBytes = 2L << 30;

    private readonly string _fileSystem;
    private readonly string _root = ServerProcess.PickFolder("/dev/shm");
    private readonly List<string> _mounted = [];

    private DriveMounts(string fileSystem) => _fileSystem = fileSystem;

    /// <summary>Has drive1 to drive4 in it, and what a node remembers beside its drives.</summary>
    public string Folder => Path.Combine(_root, "node");

    public string[] Paths => [.. Enumerable.Range(1, Drives).Select(drive => Path.Combine(Folder, $"drive{drive}"))];

    /// <summary>Makes the drives, where this machine has what it takes and this user may mount.</summary>
    /// <returns>Null with a problem.</returns>
    [SuppressMessage("Reliability", "CA2000", Justification = "The caller gets it.")]
    public static DriveMounts? TryCreate(string fileSystem, out string problem)
    {
        const long Needed = (Drives * DriveBytes) + OtherBytes;
        if (MachineDescription.ReadAvailableMemory() < Needed)
        {
            problem = $"four drives in memory need {Needed >> 30} GiB of free memory";
            return null;
        }

        var drives = new DriveMounts(fileSystem);
        try
        {
            drives.Renew();
            problem = "";
            return drives;
        }
        catch (InvalidOperationException failure)
        {
            drives.Dispose();
            problem = failure.Message;
            return null;
        }
    }

    /// <summary>Empties the drives by making their file systems again, and forgets what a node remembered of them.</summary>
    /// <exception cref="InvalidOperationException">A step failed; the message has the reason.</exception>
    public void Renew()
    {
        Unmount();
        DeleteFolder(Folder);
        Array.ForEach(Paths, path => Directory.CreateDirectory(path));
        if (_fileSystem == "tmpfs")
        {
            return;
        }

        foreach (string path in Paths)
        {
            string image = Path.Combine(_root, Path.GetFileName(path));
            SystemCommand.Run("fallocate", "--length", DriveBytes.ToString(CultureInfo.InvariantCulture), image);
            SystemCommand.Run($"mkfs.{_fileSystem}", [.. FormatOptions(_fileSystem), image]);
            SystemCommand.Run("mount", "-t", _fileSystem, "-o", "loop", image, path);
            _mounted.Add(path);
        }
    }

    public void Dispose()
    {
        // Somebody may still look at a drive; the rest must not stay because of that.
        Unmount("--lazy");
        DeleteFolder(_root);
    }

    // The images keep their memory, and nothing of a file system is left to be initialised while it is measured.
    private static string[] FormatOptions(string fileSystem) => fileSystem == "ext4"
        ? ["-q", "-F", "-m", "0", "-E", "nodiscard,lazy_itable_init=0,lazy_journal_init=0"]
        : ["-q", "-f", "-K"];

    private static void DeleteFolder(string path)
    {
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }
    }

    private void Unmount(params string[] options)
    {
        while (_mounted.Count > 0)
        {
            SystemCommand.Run("umount", [.. options, _mounted[^1]]);
            _mounted.RemoveAt(_mounted.Count - 1);
        }
    }
}
