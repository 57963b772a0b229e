using System.Buffers;

namespace Cairn.Primitives.Memory;

/// <summary>Keeps returned arrays of a few lengths for their next use, up to a total size.</summary>
/// <remarks>
/// Purpose: the runtime's pool keeps arrays of every length for each thread and each processor, which no memory budget can bound.
/// Concurrency: any thread. The last array in is the first one out, because it may still be in the processor's cache.
/// </remarks>
/// <param name="isPinned">The garbage collector never moves the arrays.</param>
internal sealed class IdleArrays(bool isPinned) : ArrayPool<byte>
{
    private readonly Lock _gate = new();
    private readonly Dictionary<int, Stack<byte[]>> _idle = [];
    private long _idleBytes;

    /// <summary>Arrays beyond this total are left to the garbage collector.</summary>
    public required long MaxBytes { get; set; }

    /// <summary>Returns an array of exactly this length.</summary>
    public override byte[] Rent(int minimumLength)
    {
        lock (_gate)
        {
            if (!_idle.TryGetValue(minimumLength, out Stack<byte[]>? arrays))
            {
                _idle.Add(minimumLength, []);
            }
            else if (arrays.TryPop(out byte[]? array))
            {
                _idleBytes -= array.Length;
                return array;
            }
        }

        return GC.AllocateUninitializedArray<byte>(minimumLength, isPinned);
    }

    public override void Return(byte[] array, bool clearArray = false)
    {
        lock (_gate)
        {
            _idle[array.Length].Push(array);
            _idleBytes += array.Length;
            while (_idleBytes > MaxBytes)
            {
                // From the length that has the most to spare, so that the pool follows a load that changes.
                _idleBytes -= _idle.MaxBy(static pair => (long)pair.Key * pair.Value.Count).Value.Pop().Length;
            }
        }
    }
}
