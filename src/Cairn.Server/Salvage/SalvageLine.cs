namespace Cairn.Server.Salvage;

/// <summary>
/// One line of the report. It describes a version, or else a key, a bucket, a drive or the whole run.
/// </summary>
/// <param name="Result">One of the constants of this type.</param>
internal sealed record SalvageLine(string Result)
{
    public const string Salvaged = "salvaged";
    public const string Unreadable = "unreadable";
    public const string Refused = "refused";
    public const string Warning = "warning";
    public const string Incomplete = "incomplete";
    public const string Finished = "finished";

    public string? Drive { get; init; }

    public string? Bucket { get; init; }

    public string? Key { get; init; }

    public string? VersionId { get; init; }

    public string? Standing { get; init; }

    public bool IsDeleteMarker { get; init; }

    /// <summary>The place in the target, relative to the folder or the server.</summary>
    public string? Path { get; init; }

    public string? Message { get; init; }

    public long? Size { get; init; }

    public DateTimeOffset? Modified { get; init; }

    public string? Etag { get; init; }

    public Dictionary<string, string>? Metadata { get; init; }

    public Dictionary<string, string>? Tags { get; init; }
}
