using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Os;

/// <summary>A new large file that is written sequentially, bypassing the page cache.</summary>
/// <remarks>
/// Purpose: the page cache would allocate pages for every byte, copy the bytes, write them back later, and evict data
/// that clients read.
/// Steps: (1) collect bytes in one half of a buffer while the other half is being written; (2) at the sync, write the
/// remaining whole blocks in the same way, and the final partial block through the page cache.
/// If the device turns out to be slow, the rest of the file goes through the page cache, which collects larger pieces.
/// Failure: the next call reports a failed write. A file system may refuse direct writes. The first write detects that,
/// and all later ones go through the page cache.
/// Ownership: the buffer is returned only when no call can read it any more.
/// Concurrency: one caller at a time. Reads see what was synced.
/// </remarks>
/// <param name="handle">The handle of the new file, which <paramref name="cached"/> owns.</param>
/// <param name="cached">The same file, through the page cache.</param>
/// <param name="threads">The drive's threads.</param>
/// <param name="buffer">The buffer. This instance takes ownership of it.</param>
/// <param name="onRefusal">Called if the file system does not support direct writes.</param>
internal sealed class DirectDriveFile(
    SafeFileHandle handle, OsDriveFile cached, DriveThreads threads, DirectBuffer buffer, Action onRefusal) : IDriveFile
{
    private Memory<byte> _filling = buffer.Memory[..(buffer.Memory.Length / 2)];
    private Memory<byte> _other = buffer.Memory[(buffer.Memory.Length / 2)..];
    private Task _underWay = Task.CompletedTask;
    private int _gathered;
    private long _sent;
    private bool _isDirect;
    private bool _isRefused;
    private bool _isHandedOver;
    private bool _isDisposed;

    public long Length => cached.Length;

    public ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
        WriteAsync(offset, [bytes], cancellationToken);

    public async ValueTask WriteAsync(
        long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, CancellationToken cancellationToken)
    {
        if (_isHandedOver || cached.IsSlow)
        {
            await HandOverAsync();
            await cached.WriteAsync(offset, parts, cancellationToken);
            return;
        }

        ArgumentOutOfRangeException.ThrowIfNotEqual(offset, _sent + _gathered);
        cancellationToken.ThrowIfCancellationRequested();
        foreach (ReadOnlyMemory<byte> part in parts)
        {
            for (ReadOnlyMemory<byte> rest = part; !rest.IsEmpty;)
            {
                int taken = Math.Min(rest.Length, _filling.Length - _gathered);
                rest[..taken].CopyTo(_filling[_gathered..]);
                _gathered += taken;
                rest = rest[taken..];
                if (_gathered == _filling.Length)
                {
                    await SendAsync(); // (1)
                }
            }
        }
    }

    public ValueTask<int> ReadAsync(long offset, Memory<byte> destination, CancellationToken cancellationToken) =>
        cached.ReadAsync(offset, destination, cancellationToken);

    public async ValueTask SyncAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        await _underWay;
        if (_isHandedOver)
        {
            await cached.SyncAsync(cancellationToken);
            return;
        }

        _underWay = RunAsync(DeviceCall.Sync(_gathered), () => // (2)
        {
            int blocks = _gathered - (_gathered % DirectBuffers.BlockSize);
            WriteDirect(_filling.Span[..blocks], _sent);
            SetDirect(false);
            RandomAccess.Write(handle, _filling.Span[blocks.._gathered], _sent + blocks);
            LinuxCalls.SyncContent(handle);
        });
        await _underWay;
        _sent += _gathered;
        _gathered = 0;
    }

    public ValueTask DisposeAsync()
    {
        if (_isDisposed)
        {
            return ValueTask.CompletedTask;
        }

        _isDisposed = true;
        buffer.Release(isStillRead: !_underWay.IsCompleted);
        return cached.DisposeAsync();
    }

    private async ValueTask SendAsync()
    {
        await _underWay;
        (ReadOnlyMemory<byte> full, long offset) = (_filling, _sent);
        _underWay = RunAsync(DeviceCall.Write(full.Length), () => WriteDirect(full.Span, offset));
        (_filling, _other) = (_other, _filling);
        _sent += full.Length;
        _gathered = 0;
    }

    private async ValueTask HandOverAsync()
    {
        await _underWay;
        if (!_isHandedOver)
        {
            _isHandedOver = true;
            _underWay = PassOnGatheredAsync();
            await _underWay;
        }
    }

    private async Task PassOnGatheredAsync()
    {
        OsFault.Guard(() => SetDirect(false));
        cached.SkipTo(_sent);
        await cached.WriteAsync(_sent, _filling[.._gathered], CancellationToken.None);
    }

    private Task RunAsync(DeviceCall call, Action work) => threads.RunAsync(call, () => OsFault.Guard(work));

    private void WriteDirect(ReadOnlySpan<byte> blocks, long offset)
    {
        if (blocks.IsEmpty)
        {
            return;
        }

        SetDirect(!_isRefused);
        try
        {
            RandomAccess.Write(handle, blocks, offset);
        }
        catch (IOException e) when (_isDirect && OsFault.IsInvalid(e))
        {
            Refuse();
            SetDirect(false);
            RandomAccess.Write(handle, blocks, offset);
        }
    }

    private void SetDirect(bool isDirect)
    {
        if (isDirect == _isDirect)
        {
            return;
        }

        if (LinuxCalls.TrySetDirect(handle, isDirect))
        {
            _isDirect = isDirect;
        }
        else
        {
            Refuse();
        }
    }

    private void Refuse()
    {
        _isRefused = true;
        onRefusal();
    }
}
