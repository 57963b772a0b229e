namespace Cairn.Drives.Index;

/// <summary>Iterates over the keys of one snapshot in ascending order. Only one thread may use it at a time.</summary>
/// <remarks>Key and Value are valid until the next move or disposal. Before the first MoveNext or Seek there is no position.</remarks>
public interface IIndexCursor : IDisposable
{
    ReadOnlySpan<byte> Key { get; }

    ReadOnlySpan<byte> Value { get; }

    /// <summary>True if the value is stored apart from its key, so that reading it may cost a seek.</summary>
    bool IsPacked => false;

    /// <summary>Goes to the first key, or the next one; false at the end.</summary>
    /// <exception cref="Os.DriveIoException">The device failed, or a block fails its checksum.</exception>
    bool MoveNext();

    /// <summary>
    /// Goes to the first key at or above the given one. Returns false if there is none below the upper bound.
    /// </summary>
    bool Seek(ReadOnlySpan<byte> key);
}
