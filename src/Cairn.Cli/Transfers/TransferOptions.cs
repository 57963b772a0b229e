namespace Cairn.Cli.Transfers;

/// <summary>The user's choices for a command that copies, compares or deletes.</summary>
internal sealed record TransferOptions
{
    public const int DefaultConcurrency = 32;

    /// <summary>The number of entries that are handled at once.</summary>
    public int Concurrency { get; init; } = DefaultConcurrency;

    public NameFilter Filter { get; init; } = new([]);

    /// <summary>Headers for the objects that are created, with names in lower case. They override those of the source.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = new Dictionary<string, string>();

    public bool IsDryRun { get; init; }

    /// <summary>Whether the source of each copy is deleted.</summary>
    public bool IsMove { get; init; }

    public bool FollowsLinks { get; init; }

    /// <summary>Whether downloads are checked against their checksums.</summary>
    public bool VerifiesDownloads { get; init; } = true;
}
