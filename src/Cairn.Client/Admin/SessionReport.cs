namespace Cairn.Client.Admin;

/// <summary>Who is signed in to the web console.</summary>
public sealed record SessionReport
{
    /// <summary>A user, or the access key of root.</summary>
    public required string User { get; init; }

    /// <summary>Twelve digits.</summary>
    public required string Account { get; init; }

    /// <summary>The root of the account.</summary>
    public required bool IsRoot { get; init; }

    /// <summary>Where programs reach the S3 API; null if the node does not know.</summary>
    public string? Endpoint { get; init; }

    /// <summary>The release of the node that answers.</summary>
    public string? Version { get; init; }

    /// <summary>From then on one has to sign in again.</summary>
    public required DateTimeOffset End { get; init; }

    /// <summary>
    /// What the caller may do of the admin API, and of the actions of S3 that are about no bucket, so that the page leaves out the rest.
    /// </summary>
    public required IReadOnlyList<string> Actions { get; init; }

    /// <summary>
    /// Changes that nothing allows the caller: making buckets, or, if a bucket and a prefix are asked about, changing objects there.
    /// </summary>
    public IReadOnlyList<string>? Lacks { get; init; }
}
