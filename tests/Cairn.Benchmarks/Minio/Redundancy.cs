using System.Text.Json;
using Cairn.Client.S3;

namespace Cairn.Benchmarks.Minio;

/// <summary>How a store protects an object, and which share of its drives that leaves for data.</summary>
internal sealed record Redundancy(string Name, double UsableShare)
{
    public static Redundancy OfCopies(int copies) => new(copies == 1 ? "one copy and no redundancy" : $"{copies} copies", 1.0 / copies);

    /// <summary>Reads the erasure code from MinIO's admin API, which Cairn serves too.</summary>
    public static async Task<Redundancy> ReadCodeAsync(S3ClientOptions server)
    {
        // Requests to that API are signed for no region.
        using S3Client client = new(server with { Region = "" });
        using HttpResponseMessage response = await client.SendRequestAsync(new(HttpMethod.Get, key: "minio/admin/v3/info"), default);
        using JsonDocument info = JsonDocument.Parse(await response.Content.ReadAsStringAsync());
        JsonElement backend = info.RootElement.GetProperty("backend");
        int width = backend.GetProperty("totalDrivesPerSet")[0].GetInt32();
        int parity = backend.GetProperty("standardSCParity").GetInt32();
        return new Redundancy($"the code {width - parity}+{parity}", (double)(width - parity) / width);
    }

    public override string ToString() => $"{Name}, so {UsableShare * 100:F0}% of the raw capacity is usable";
}
