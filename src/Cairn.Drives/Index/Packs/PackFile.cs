using Cairn.Drives.Os;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Index.Packs;

/// <summary>The file of a pack, which <see cref="OpenPacks"/> may close and a read opens again.</summary>
/// <remarks>
/// Invariants: all writes and syncs use the first handle, because a later one might not report a failed write. That
/// handle stays open until <see cref="Finish"/>, and later ones are read-only.
/// Concurrency: one writer and any number of readers. A read holds a reference to its handle, so closing the file takes
/// effect only when the reads in progress have ended.
/// </remarks>
/// <param name="number">The pack's number.</param>
/// <param name="first">The handle, or null if the file is not open yet.</param>
/// <param name="files">Opens the file.</param>
/// <param name="open">The limit that the packs of the index share.</param>
internal sealed class PackFile(long number, SafeFileHandle? first, NumberedFiles files, OpenPacks open) : IDisposable
{
    private SafeFileHandle? _handle = first;
    private volatile bool _isDisposed;

    /// <summary>The handle for appends and syncs, or null if the pack is finished.</summary>
    public SafeFileHandle? Writable { get; private set; } = first;

    public bool WasRead { get; set; }

    /// <summary>Ends the appends, which allows the file to be closed.</summary>
    public void Finish()
    {
        if (Writable is not null)
        {
            Writable = null;
            open.Add(this);
        }
    }

    /// <summary>Returns the handle if the file is open. The caller must call its DangerousRelease.</summary>
    public SafeFileHandle? TryHold()
    {
        SafeFileHandle? handle = Volatile.Read(ref _handle);
        WasRead = true;
        try
        {
            bool isHeld = false;
            handle?.DangerousAddRef(ref isHeld);
            return handle;
        }
        catch (ObjectDisposedException)
        {
            // Another thread has just closed it.
            return null;
        }
    }

    /// <summary>Like <see cref="TryHold"/>, but opens a closed file, which may wait for the device.</summary>
    /// <exception cref="DriveIoException">Offline if the pack is gone, or the device failed.</exception>
    public SafeFileHandle Hold()
    {
        if (TryHold() is { } held)
        {
            return held;
        }

        SafeFileHandle handle = Open();
        bool isHeld = false;
        handle.DangerousAddRef(ref isHeld);
        if (Interlocked.CompareExchange(ref _handle, handle, null) is not null)
        {
            // Another reader was faster, so this handle serves only one read.
            handle.Dispose();
        }
        else if (_isDisposed)
        {
            Close();
        }
        else
        {
            open.Add(this);
        }

        return handle;
    }

    public void Close() => Interlocked.Exchange(ref _handle, null)?.Dispose();

    public void Dispose()
    {
        _isDisposed = true;
        Close();
    }

    private SafeFileHandle Open()
    {
        if (_isDisposed)
        {
            throw new DriveIoException(DriveFault.Offline, $"Pack {number} is closed.");
        }

        try
        {
            return files.Open(number, FileAccess.Read);
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.NotFound)
        {
            // NotFound would say that the shard does not exist. The reader must check whether its value has moved.
            throw new DriveIoException(DriveFault.Offline, $"Pack {number} is missing.", e);
        }
    }
}
