using System.Text.Json.Serialization;
using Cairn.MinioDrives;

namespace Cairn.Server.Conversion;

/// <summary>The state of a conversion, which each drive keeps in the file .cairn/conversion.json.</summary>
/// <remarks>
/// Invariant: the records of all drives are finished before the first client is served. One finished record therefore forbids any
/// further conversion.
/// </remarks>
internal sealed record ConversionRecord
{
    public const int CurrentVersion = 1;

    public required int Version { get; init; }

    /// <summary>The time at which the comparison ended, or null if the conversion is unfinished.</summary>
    public required DateTimeOffset? Finished { get; init; }

    /// <summary>While the conversion is unfinished, this is a digest of the files and secrets that it started with.</summary>
    public string? Inputs { get; init; }

    /// <summary>Whether the comparison passed and nothing was left out.</summary>
    public bool IsComplete { get; init; }

    /// <summary>The deployment ID of the store that was compared. Any other store on these drives lacks MinIO's data.</summary>
    public string? Store { get; init; }

    public string? ReportPath { get; init; }

    /// <summary>The fingerprint of each top folder of MinIO on this drive. It is null if the conversion did not read it.</summary>
    public SortedDictionary<string, string>? Folders { get; init; }

    /// <summary>The result of <see cref="MinioFiles.ReadLastActivity"/> when the fingerprints last matched.</summary>
    public DateTime LastActivity { get; init; }

    /// <summary>In a cluster, the ID of the attempt to which the nested drive belongs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Attempt { get; init; }

    /// <summary>In a cluster, the converted buckets. Each node scans all of its top folders before they are known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyList<string>? Buckets { get; init; }

    /// <summary>Whether another node may still lack this result. If so, this node must not serve clients yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPending { get; init; }

    /// <summary>Returns this finished record with those fingerprints of a drive's earlier record that the conversion covered.</summary>
    public ConversionRecord ContinueFrom(ConversionRecord? earlier)
    {
        if (earlier?.Folders is not { } scanned || earlier.Attempt != Attempt)
        {
            return this with { Folders = null };
        }

        IEnumerable<string> names = Buckets?.Concat(MinioDriveSource.SystemFolders) ?? scanned.Keys;
        Dictionary<string, string> covered = names.ToDictionary(name => name, name => scanned.GetValueOrDefault(name, MinioFiles.Empty));
        return this with { Folders = new(covered, StringComparer.Ordinal) };
    }
}
