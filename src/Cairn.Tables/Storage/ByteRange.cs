namespace Cairn.Tables.Storage;

public sealed record ByteRange(long Offset, long Length)
{
    public long End => Offset + Length;

    /// <summary>Throws unless a copy that began at the offset has reached the end.</summary>
    public void CheckCopied(string key, Stream destination)
    {
        if (destination.Position != End)
        {
            throw new TableException(
                TableError.Damaged, $"The file {key} is shorter than the size in its manifest. Restore the file from a copy.");
        }
    }
}
