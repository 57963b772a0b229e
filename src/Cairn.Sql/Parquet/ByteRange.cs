namespace Cairn.Sql.Parquet;

internal sealed record ByteRange(long Offset, long Length)
{
    public long End => Offset + Length;
}
