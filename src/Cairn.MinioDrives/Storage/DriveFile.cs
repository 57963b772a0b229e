namespace Cairn.MinioDrives.Storage;

/// <summary>A file of MinIO that is open for reading. Only one thread may use it at a time.</summary>
public abstract class DriveFile : IDisposable
{
    public abstract long SizeBytes { get; }

    public abstract DateTime Modified { get; }

    /// <summary>Fills the whole buffer.</summary>
    /// <exception cref="InvalidDataException">The file ends too early.</exception>
    public void Fill(Span<byte> buffer, long offset)
    {
        for (int filled = 0; filled < buffer.Length;)
        {
            int size = Read(buffer[filled..], offset + filled);
            if (size == 0)
            {
                throw new InvalidDataException("The file is truncated.");
            }

            filled += size;
        }
    }

    public void Dispose()
    {
        Close();
        GC.SuppressFinalize(this);
    }

    /// <summary>Returns the number of bytes read, which is 0 only at the end of the file.</summary>
    protected abstract int Read(Span<byte> buffer, long offset);

    protected virtual void Close()
    {
    }
}
