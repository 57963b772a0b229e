using System.Runtime.InteropServices;
using Cairn.Primitives.Memory;

namespace Cairn.Drives.Os;

/// <summary>
/// A buffer for writes that bypass the page cache. It is aligned to the block size of all common devices.
/// </summary>
/// <param name="buffer">A pinned buffer that is one block larger than needed. This instance takes ownership of
/// it.</param>
/// <param name="onReleased">Called when the use of the buffer ends.</param>
internal sealed class DirectBuffer(PooledBuffer<byte> buffer, Action onReleased)
{
    public Memory<byte> Memory { get; init; } = Align(buffer.Memory);

    /// <summary>Ends the use of the buffer.</summary>
    /// <param name="isStillRead">A call that hangs may still read it, so it goes to the garbage collector and not to the pool.</param>
    public void Release(bool isStillRead)
    {
        onReleased();
        if (!isStillRead)
        {
            buffer.Dispose();
        }
    }

    private static Memory<byte> Align(Memory<byte> memory)
    {
        MemoryMarshal.TryGetArray<byte>(memory, out ArraySegment<byte> array);
        int past = (int)(Marshal.UnsafeAddrOfPinnedArrayElement(array.Array!, 0) % DirectBuffers.BlockSize);
        return memory.Slice(past == 0 ? 0 : DirectBuffers.BlockSize - past, DirectBuffers.Size);
    }
}
