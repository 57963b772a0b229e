namespace Cairn.Client.Admin;

/// <summary>A target of replication rules, and how the copying to it stands.</summary>
public sealed record RemoteTargetReport
{
    /// <summary>What rules name as their destination.</summary>
    public required string Arn { get; init; }

    /// <summary>The bucket whose objects are sent.</summary>
    public required string Bucket { get; init; }

    public required string Address { get; init; }

    /// <summary>One of unused (no rule names it), listing, ok and failing.</summary>
    public required string State { get; init; }

    /// <summary>0: no limit.</summary>
    public long BytesPerSecond { get; init; }

    public long SentVersions { get; init; }

    public long SentBytes { get; init; }

    public long SentDeletes { get; init; }

    /// <summary>The time of the oldest change of the store that was not looked at; null: there is none.</summary>
    public DateTimeOffset? WaitingSince { get; init; }

    /// <summary>Why nothing goes on; null: it does.</summary>
    public string? Error { get; init; }

    /// <summary>Keys that are tried again while the others go on, each with the reason.</summary>
    public IReadOnlyDictionary<string, string> Refused { get; init; } = new Dictionary<string, string>();

    /// <summary>Up to 100 keys that are not sent, because the target has copies that are newer than this store's state.</summary>
    public IReadOnlyList<string> HeldKeys { get => field ?? []; init; }

    /// <summary>More keys are held than the list names.</summary>
    public bool HasMoreHeldKeys { get; init; }
}
