namespace Cairn.Primitives.Memory;

/// <summary>The seam through which tests and the simulator watch the buffer pool and inject faults into it.</summary>
internal interface IBufferInspector
{
    /// <summary>Called before every rent. It may throw, as an allocation may.</summary>
    void OnRent();

    /// <summary>Called with every byte buffer before the pool gets it back.</summary>
    void OnReturn(Span<byte> buffer);

    /// <summary>Called when a buffer is disposed a second time, which means that two places took themselves for its owner.</summary>
    void OnDoubleReturn();
}
