using Cairn.Client.S3;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>A version or a delete marker as a client has read it.</summary>
/// <param name="Listed">Identifies the version. None of its fields may ever change.</param>
/// <param name="Write">The number of its content, or null for a delete marker.</param>
internal sealed record SeenVersion(S3ListedVersion Listed, int? Write)
{
    public const string CustomerKey = "SSE-C";

    public string Key => Listed.Key;

    public bool IsMarker => Listed.IsDeleteMarker;

    public bool IsNull => Listed.Id == "null";

    /// <summary>Whether a migration has given it its ID.</summary>
    public bool HasForeignId => Listed.Id.Contains('-');

    public string Tags { get; init; } = "";

    /// <summary>AES256, aws:kms, SSE-C, or empty.</summary>
    public string Encryption { get; init; } = "";

    public DateTimeOffset? RetainUntil { get; init; }

    public bool IsHeld { get; init; }

    public bool IsLocked => IsHeld || RetainUntil is not null;

    /// <summary>It is listed, but its content cannot be read.</summary>
    public bool IsLost { get; init; }

    /// <summary>Whether a tool can read it.</summary>
    public bool CanBeCopied => !IsLost && Encryption != CustomerKey;

    /// <summary>The step in which it appeared in this store.</summary>
    public int Arrival { get; init; }

    /// <summary>Whether it has the content and the tags of the original, and is encrypted if the original is.</summary>
    public bool IsCopyOf(SeenVersion? original) => original is not null && Write == original.Write && Tags == original.Tags
        && (Encryption.Length > 0 || original.Encryption.Length == 0);

    public override string ToString() => string.Join(' ', new[]
    {
        $"{Key}@{Listed.Id[^4..]}",
        IsMarker ? "marker" : $"#{Write}",
        Tags,
        Encryption,
        RetainUntil is null ? "" : $"until {RetainUntil:yyyy}",
        IsHeld ? "held" : "",
        IsLost ? "LOST" : "",
    }.Where(word => word.Length > 0));
}
