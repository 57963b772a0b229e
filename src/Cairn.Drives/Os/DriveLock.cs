using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Os;

/// <summary>Locks a drive for one process, and checks whether a path still leads to the locked drive.</summary>
/// <remarks>
/// Purpose: a file next to the lock holds a token that is new each time the drive is opened. Reading it through another
/// path, or later through the same path, shows whether that is the same folder. The token needs its own file, because
/// .NET takes a shared lock on every file that it opens, which would conflict with the drive's lock.
/// Concurrency: advisory; the lock ends with the process.
/// </remarks>
internal sealed class DriveLock : IDisposable
{
    public const string FileName = "lock";
    public const string TokenName = "opening";

    private const int WouldBlock = 11;

    private readonly SafeFileHandle _handle;
    private readonly byte[] _token;

    private DriveLock(SafeFileHandle handle, byte[] token)
    {
        _handle = handle;
        _token = token;
    }

    /// <exception cref="DriveIoException">Another process holds the lock, or the device failed.</exception>
    public static DriveLock Take(string folder, byte[] token) => OsFault.Guard(() =>
    {
        SafeFileHandle handle = Open(Path.Combine(folder, FileName));
        if (!LinuxCalls.TryLock(handle))
        {
            handle.Dispose();
            throw InUse();
        }

        try
        {
            // The token is overwritten in place, because a full file system may not give its block back.
            using FileStream file = new(Path.Combine(folder, TokenName), FileMode.OpenOrCreate, FileAccess.Write, FileShare.Read, 0);
            file.Write(token);
            if (file.CanSeek)
            {
                file.SetLength(token.Length);
            }

            return new DriveLock(handle, token);
        }
        catch
        {
            handle.Dispose();
            throw;
        }
    });

    /// <summary>
    /// Prevents other processes from opening the drive while it is read. It changes nothing on the drive.
    /// </summary>
    /// <exception cref="DriveIoException">Another process holds the lock.</exception>
    public static IDisposable TakeForReading(string folder) => OsFault.Guard<IDisposable>(() =>
    {
        string path = Path.Combine(folder, FileName);
        try
        {
            return File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.Read);
        }
        catch (IOException e) when ((e.HResult & 0xffff) == WouldBlock)
        {
            throw new DriveIoException(
                DriveFault.Busy, $"The drive at {folder} is in use by another process; stop that process first.");
        }
    });

    /// <summary>Whether the folder that the path leads to now is the one that was locked.</summary>
    /// <exception cref="DriveIoException">Busy: the process has too many open files to find out.</exception>
    public bool IsAt(string folder)
    {
        try
        {
            return File.ReadAllBytes(Path.Combine(folder, TokenName)).AsSpan().SequenceEqual(_token);
        }
        catch (IOException e) when (OsFault.IsOutOfDescriptors(e))
        {
            throw OsFault.ToDriveException(e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    public void Dispose() => _handle.Dispose();

    private static SafeFileHandle Open(string path)
    {
        try
        {
            return File.OpenHandle(
                path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        }
        catch (IOException e) when ((e.HResult & 0xffff) == WouldBlock)
        {
            throw InUse();
        }
    }

    private static DriveIoException InUse() => new(
        DriveFault.Busy, "it is in use by another process; stop that process first, or use other drives");
}
