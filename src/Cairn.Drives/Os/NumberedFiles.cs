using System.Globalization;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Os;

/// <summary>Files of one kind in a folder: a prefix, and a number of 16 hexadecimal digits.</summary>
/// <remarks>Failure: every method throws a DriveIoException when the device fails.</remarks>
internal sealed class NumberedFiles(string folder, string prefix)
{
    public const string QuarantinePrefix = "unused-";

    public string Folder => folder;

    /// <summary>Numbers of the files that are there, in order.</summary>
    public long[] List() => OsFault.Guard(() =>
    {
        List<long> numbers = [];
        foreach (string path in Directory.EnumerateFiles(folder, prefix + "*"))
        {
            if (long.TryParse(
                Path.GetFileName(path.AsSpan())[prefix.Length..], NumberStyles.AllowHexSpecifier, null, out long number))
            {
                numbers.Add(number);
            }
        }

        return numbers.Order().ToArray();
    });

    /// <summary>Creates a file, whose directory entry is durable on return.</summary>
    public SafeFileHandle Create(long number)
    {
        SafeFileHandle handle = Open(number, FileMode.CreateNew, FileAccess.ReadWrite);
        try
        {
            Sync();
            return handle;
        }
        catch
        {
            handle.Dispose();
            throw;
        }
    }

    public SafeFileHandle Open(long number, FileAccess access) => Open(number, FileMode.Open, access);

    public SafeFileHandle Open(long number, FileMode mode, FileAccess access) => Open(NameOf(number), mode, access);

    /// <summary>Opens any file in the folder.</summary>
    public SafeFileHandle Open(string name, FileMode mode, FileAccess access) => OsFault.Guard(
        () => File.OpenHandle(Path.Combine(folder, name), mode, access, FileShare.ReadWrite | FileShare.Delete));

    /// <summary>Removes a file; durable after <see cref="Sync"/>.</summary>
    public void Delete(long number) => OsFault.Guard(() => File.Delete(PathOf(number)));

    /// <inheritdoc cref="Quarantine(string, string)"/>
    public void Quarantine(long number) => Quarantine(folder, NameOf(number));

    /// <summary>Renames a file so that nothing reads or deletes it; durable once its folder is synced.</summary>
    public static void Quarantine(string parent, string name) => OsFault.Guard(() =>
    {
        // An index can use a number again, and the earlier file of that name must survive too.
        string target = Path.Combine(parent, QuarantinePrefix + name);
        for (int copy = 2; PathStatus.IsEntry(target); copy++)
        {
            target = Path.Combine(parent, $"{QuarantinePrefix}{name}.{copy}");
        }

        File.Move(Path.Combine(parent, name), target);
    });

    /// <summary>Makes earlier removals durable.</summary>
    public void Sync() => LinuxCalls.SyncDirectory(folder);

    public string NameOf(long number) => prefix + number.ToString("x16", CultureInfo.InvariantCulture);

    private string PathOf(long number) => Path.Combine(folder, NameOf(number));
}
