using Cairn.Sql.Parquet;

namespace Cairn.Sql.Files;

/// <summary>What the cache has of a table's file or of an object.</summary>
internal abstract class CachedFile
{
    /// <summary>Fetching a gap of this size costs less than another request.</summary>
    protected const long GapBytes = 128 << 10;

    protected const long PieceBytes = 16 << 20;

    /// <summary>The path that DuckDB opens.</summary>
    public abstract string Path { get; }

    /// <summary>It is known once it has been fetched.</summary>
    public abstract ParquetFooter Footer { get; }

    public abstract long LocalBytes { get; }

    /// <summary>The number of statements that use it. The cache's lock guards this and the next.</summary>
    public int Users { get; set; }

    public long LastUse { get; set; }

    /// <summary>Deletes its local files. No statement may be using it.</summary>
    public virtual void Delete() => DeleteIfPresent(Path);

    /// <summary>A cleaner of temporary files may have removed the whole folder.</summary>
    protected static void DeleteIfPresent(string? path)
    {
        if (File.Exists(path))
        {
            File.Delete(path);
        }
    }
}
