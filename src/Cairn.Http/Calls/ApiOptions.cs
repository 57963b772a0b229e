namespace Cairn.Http.Calls;

/// <summary>The settings that apply to signed requests of every protocol.</summary>
public record ApiOptions
{
    /// <summary>The region that clients assume when nobody tells them one.</summary>
    public const string DefaultRegion = "us-east-1";

    /// <summary>The region that signatures must name and GetBucketLocation answers.</summary>
    public string Region { get; init; } = DefaultRegion;

    /// <summary>Nobody chose the region, so that clients may be set to any.</summary>
    public bool AcceptsAnyRegion { get; init; }

    /// <summary>Whether signatures of version 2 are accepted; boto3 still presigns with them by default.</summary>
    public bool AllowSignatureV2 { get; init; } = true;

    /// <summary>How long an upload may send nothing before it ends in RequestTimeout.</summary>
    public TimeSpan UploadPatience { get; init; } = TimeSpan.FromSeconds(30);
}
