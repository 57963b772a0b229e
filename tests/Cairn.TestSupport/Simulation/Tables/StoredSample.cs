using System.IO.Compression;

namespace Cairn.TestSupport.Simulation.Tables;

/// <summary>A bucket with one table, as the first release with tables wrote it, in a zip file. Never write it again: add another.</summary>
internal static class StoredSample
{
    public static IEnumerable<(string Key, byte[] Content)> Read()
    {
        using ZipArchive zip = new(typeof(StoredSample).Assembly.GetManifestResourceStream("tables.v1.golden")!);
        foreach (ZipArchiveEntry entry in zip.Entries)
        {
            using Stream stream = entry.Open();
            byte[] content = new byte[entry.Length];
            stream.ReadExactly(content);
            yield return (entry.FullName, content);
        }
    }

    /// <summary>The largest object whose key has this part.</summary>
    public static byte[] Read(string part) =>
        Read().Where(item => item.Key.Contains(part, StringComparison.Ordinal)).MaxBy(item => item.Content.Length).Content;
}
