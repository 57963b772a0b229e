namespace Cairn.Http.Calls;

/// <summary>The settings that apply to signed requests of every protocol.</summary>
public record ApiOptions
{
    /// <summary>The region that clients use by default.</summary>
    public const string DefaultRegion = "us-east-1";

    /// <summary>The region that signatures must name and that GetBucketLocation returns.</summary>
    public string Region { get; init; } = DefaultRegion;

    /// <summary>No region was configured, so clients may sign for any region.</summary>
    public bool AcceptsAnyRegion { get; init; }

    /// <summary>Whether signatures of version 2 are accepted; boto3 still presigns with them by default.</summary>
    public bool AllowSignatureV2 { get; init; } = true;

    /// <summary>Whether the node stands in for MinIO, so that its clients expect MinIO's behavior.</summary>
    public bool ReplacesMinio { get; init; }

    /// <summary>How long an upload may be idle before it fails with RequestTimeout.</summary>
    public TimeSpan UploadPatience { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Whether a text is valid as the name of a region.</summary>
    public static bool IsRegion(string text) =>
        text.Length is > 0 and <= 64 && text.All(letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter == '-');
}
