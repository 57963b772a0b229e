using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.Json;
using Cairn.Client.Admin;

namespace Cairn.Telemetry.History;

/// <summary>The history as it lies on a drive: a SHA-256, then the gzipped JSON that it covers.</summary>
/// <param name="Number">Grows with each save, so the newest copy has the highest.</param>
/// <param name="Rings">In the order of <see cref="HistoryRings.Shapes"/>.</param>
/// <param name="Marks">Oldest first.</param>
public sealed record SavedHistory(long Number, HistoryRow[][] Rings, MetricMark[] Marks)
{
    /// <summary>Another format gets another name.</summary>
    public const string FileName = "metrics-1";

    /// <summary>The version of the program that saved it.</summary>
    public string? Version { get; init; }

    /// <returns>Null for a damaged copy.</returns>
    public static SavedHistory? TryDecode(byte[] file)
    {
        const int Start = SHA256.HashSizeInBytes;
        if (file.Length <= Start || !file.AsSpan().StartsWith(SHA256.HashData(file.AsSpan(Start))))
        {
            return null;
        }

        using GZipStream json = new(new MemoryStream(file, Start, file.Length - Start), CompressionMode.Decompress);
        return JsonSerializer.Deserialize(json, HistoryJson.Default.SavedHistory);
    }

    public byte[] Encode()
    {
        using MemoryStream packed = new();
        using (GZipStream json = new(packed, CompressionLevel.Fastest))
        {
            JsonSerializer.Serialize(json, this, HistoryJson.Default.SavedHistory);
        }

        byte[] content = packed.ToArray();
        return [.. SHA256.HashData(content), .. content];
    }
}
