using Cairn.Cli.Transfers.Local;

namespace Cairn.Cli.Transfers;

/// <summary>The user's choices for a command that copies, compares or deletes.</summary>
internal sealed record TransferOptions
{
    public const int DefaultConcurrency = 32;

    /// <summary>The number of entries that are handled at once.</summary>
    public int Concurrency { get; init; } = DefaultConcurrency;

    /// <summary>Each worker may hold two responses open, and parts and listings need further connections.</summary>
    public int MaxConnections => 4 * (Concurrency + 1);

    /// <summary>The system that local files are on. Tests choose the code and the rules of other systems.</summary>
    public LocalFiles Files { get; init; } = LocalFiles.Current;

    public NameFilter Filter { get; init; } = new([]);

    /// <summary>Headers for the objects that are created, with names in lower case. They override those of the source.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = new Dictionary<string, string>();

    public MetadataRule Metadata { get; init; }

    /// <summary>Whether the copy of an object gets the tags of its source.</summary>
    public bool KeepsTags { get; init; } = true;

    /// <summary>Whether the copy of an encrypted object must be encrypted.</summary>
    public bool KeepsEncryption { get; init; } = true;

    /// <summary>Whether an upload gets a Content-Type that fits its name.</summary>
    public bool GuessesContentType { get; init; } = true;

    /// <summary>Whether a copy may replace an entry of the target. Otherwise, its source is skipped.</summary>
    public bool Overwrites { get; init; } = true;

    /// <summary>Whether an archived object that cannot be read is skipped, instead of being a failure.</summary>
    public bool SkipsArchived { get; init; }

    /// <summary>The number of keys in each page of a listing, or null for the server's default.</summary>
    public int? PageSize { get; init; }

    /// <summary>The user's estimate of the size of a pipe, or null.</summary>
    public long? ExpectedBytes { get; init; }

    public bool IsDryRun { get; init; }

    /// <summary>Whether the source of each copy is deleted.</summary>
    public bool IsMove { get; init; }

    public bool FollowsLinks { get; init; }

    /// <summary>Whether links to regular files are followed, even if other links are not.</summary>
    public bool FollowsFileLinks { get; init; }

    /// <summary>Whether a skipped link causes a warning. It does not if the user has asked to skip links.</summary>
    public bool WarnsOfLinks { get; init; } = true;

    /// <summary>Whether downloads are checked against their checksums.</summary>
    public bool VerifiesDownloads { get; init; } = true;
}
