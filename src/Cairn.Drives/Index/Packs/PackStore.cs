using System.Collections.Concurrent;
using Cairn.Drives.Os;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Index.Packs;

/// <summary>The packs of one index: files of values that are too large to be rewritten by compactions.</summary>
/// <remarks>
/// Invariants: a value is durable in its pack before a row points to it. A pack is removed only when all its rows
/// durably point elsewhere, and no open cursor could still show the old rows.
/// Concurrency: one writer and any number of readers.
/// </remarks>
internal sealed class PackStore : IDisposable
{
    /// <summary>The prefix of the packs' file names.</summary>
    public const string Prefix = "pack-";

    private readonly NumberedFiles _files;
    private readonly OpenPacks _open;
    private readonly bool _isInMemory;
    private readonly ConcurrentDictionary<long, Pack> _packs = new();
    private readonly List<long> _emptied = [];
    private readonly Lock _gate = new();
    private long _lastNumber;
    private int _pins;

    private PackStore(string folder, int maxOpen)
    {
        _files = new NumberedFiles(folder, Prefix);
        _open = new OpenPacks(maxOpen);

        // In-memory file systems do not support nonblocking reads, but they never block either.
        _isInMemory = OsFault.Guard(() => new DriveInfo(folder).DriveFormat) is "tmpfs" or "ramfs";
    }

    public IEnumerable<Pack> Packs => _packs.Values;

    public PlaceCache Places { get; } = new();

    /// <summary>Whether any emptied packs are waiting to be dropped.</summary>
    public bool HasEmptied
    {
        get
        {
            lock (_gate)
            {
                return _emptied.Count != 0;
            }
        }
    }

    /// <summary>The most recently created pack.</summary>
    public Pack? Last => Find(_lastNumber);

    /// <param name="folder">The index's folder.</param>
    /// <param name="rows">Number, length and live bytes of each pack that rows may point to.</param>
    /// <param name="isReadOnly">If true, nothing may change. Otherwise, files that no row points to are
    /// removed.</param>
    /// <param name="maxOpen">How many packs may stay open beside the last one.</param>
    /// <exception cref="DriveIoException">The device failed. A missing pack is reported only when it is
    /// read.</exception>
    public static PackStore Open(
        string folder, IEnumerable<(long Number, long Length, long Live)> rows, bool isReadOnly, int maxOpen)
    {
        PackStore store = new(folder, maxOpen);
        HashSet<long> files = [.. store._files.List()];
        int found = 0;
        foreach ((long number, long length, long live) in rows.OrderByDescending(row => row.Number))
        {
            store._lastNumber = Math.Max(store._lastNumber, number);
            if (files.Remove(number))
            {
                // The newest packs are opened now, so that their first reads need not wait for that.
                FileAccess access = isReadOnly ? FileAccess.Read : FileAccess.ReadWrite;
                SafeFileHandle? handle = found++ <= maxOpen ? store._files.Open(number, access) : null;
                store.Add(number, handle, length, live);
            }
        }

        foreach (long number in files)
        {
            store._lastNumber = Math.Max(store._lastNumber, number);
            if (!isReadOnly)
            {
                store._files.Delete(number);
            }
        }

        foreach (Pack pack in store.Packs.Where(pack => pack != store.Last))
        {
            pack.Finish();
        }

        return store;
    }

    /// <summary>Creates a pack, whose file exists durably on return. Earlier packs take no more appends.</summary>
    public Pack Create()
    {
        Last?.Finish();
        long number = ++_lastNumber;
        try
        {
            return Add(number, _files.Create(number), length: 0, live: 0);
        }
        catch (DriveIoException e) when (e.IsOutOfResources)
        {
            // The file may have got the last descriptor, which left none for the sync of its folder.
            _files.Delete(number);
            throw;
        }
    }

    public Pack? Find(long number) => _packs.GetValueOrDefault(number);

    /// <summary>Reads a value if that does not require waiting for the device.</summary>
    /// <returns>False when it has to be read with <see cref="TryRead"/>.</returns>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public bool TryReadCached(PackPlace place, out byte[]? value)
    {
        if (_isInMemory || Find(place.Pack) is not { } pack)
        {
            value = TryRead(place);
            return true;
        }

        value = GC.AllocateUninitializedArray<byte>(place.Length);
        return pack.TryReadCached(place.Offset, value);
    }

    /// <returns>The value, or null if the pack is gone. In that case the value has moved, and its row points
    /// elsewhere.</returns>
    /// <exception cref="DriveIoException">Corrupt when the pack is too short, or the device failed.</exception>
    public byte[]? TryRead(PackPlace place)
    {
        if (Find(place.Pack) is not { } pack)
        {
            return null;
        }

        byte[] value = GC.AllocateUninitializedArray<byte>(place.Length);
        try
        {
            return pack.Read(place.Offset, value) == value.Length
                ? value
                : throw new DriveIoException(DriveFault.Corrupt, $"Pack {place.Pack} is too short.") { IsOfIndex = true };
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Offline)
        {
            return null;
        }
    }

    /// <summary>Records that no row points into the pack any more. That change is not durable yet.</summary>
    public void NoteEmptied(Pack pack)
    {
        lock (_gate)
        {
            _emptied.Add(pack.Number);
        }
    }

    /// <summary>
    /// Takes the packs that were emptied so far. The caller drops them once the changes that emptied them are durable.
    /// </summary>
    public long[] TakeEmptied()
    {
        lock (_gate)
        {
            long[] taken = [.. _emptied];
            _emptied.Clear();
            return taken;
        }
    }

    /// <summary>Removes packs, or defers that to the next call if cursors are open.</summary>
    public void Drop(long[] emptied)
    {
        lock (_gate)
        {
            if (_pins != 0)
            {
                _emptied.AddRange(emptied);
                return;
            }

            foreach (long number in emptied)
            {
                if (_packs.TryRemove(number, out Pack? pack))
                {
                    pack.Dispose();
                }

                _files.Delete(number);
            }
        }
    }

    /// <summary>Keeps all packs until <see cref="Unpin"/>.</summary>
    public void Pin()
    {
        lock (_gate)
        {
            _pins++;
        }
    }

    public void Unpin()
    {
        lock (_gate)
        {
            _pins--;
        }
    }

    public void Dispose()
    {
        foreach (Pack pack in _packs.Values)
        {
            pack.Dispose();
        }
    }

    private Pack Add(long number, SafeFileHandle? handle, long length, long live)
    {
        Pack pack = new(number, new PackFile(number, handle, _files, _open), length, live);
        _packs[pack.Number] = pack;
        return pack;
    }
}
