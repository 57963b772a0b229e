using Cairn.Client.Copying;

namespace Cairn.Migration.Runs;

/// <summary>The choices for one run of a migration.</summary>
public sealed record MigrationOptions
{
    /// <summary>The buckets to migrate. An empty list means all of them.</summary>
    public IReadOnlyList<string> Buckets { get; init; } = [];

    /// <summary>The number of keys that are copied or compared at once.</summary>
    public int Concurrency { get; init; } = 16;

    /// <summary>Whether the run only reports what it would do.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Whether the comparison also reads the content of every version from both sides.</summary>
    public bool ComparesContent { get; init; }

    /// <summary>Whether copies are deleted when the source no longer has their originals.</summary>
    public bool Deletes { get; init; } = true;

    /// <summary>Decides whether an empty source may empty the target.</summary>
    public DeletionGuard Guard { get; init; }

    /// <summary>
    /// Whether the run may change a target that clients or administrators have changed since the last run.
    /// </summary>
    public bool AllowsRunAfterSwitch { get; init; }

    /// <summary>
    /// Whether a node converts its own drives. Its store has never served clients, so all of it came from the source.
    /// </summary>
    public bool IsConversion { get; init; }

    /// <summary>
    /// The sentence that a conversion shows instead of the remedies of <c>cairn migrate</c>. It may be empty.
    /// </summary>
    public string ConversionRemedy { get; init; } = "";

    /// <summary>Whether unencrypted content must match an ETag that looks like an MD5 digest.</summary>
    public bool ChecksETags { get; init; } = true;

    /// <summary>Whether a bucket setting that differs in the target is replaced instead of reported.</summary>
    public bool OverwritesSettings { get; init; }

    /// <summary>Whether users, groups, policies and access keys are copied.</summary>
    public bool CopiesIdentities { get; init; } = true;

    public RuleActivation Rules { get; init; }

    /// <summary>The wait before the first retry of a request. Each further wait is twice as long.</summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Joins the cause of a problem with a remedy that works for the running command.</summary>
    /// <param name="cause">Complete sentences.</param>
    /// <param name="remedy">
    /// The remedy for <c>cairn migrate</c>. A conversion has none of its options, and accepts no client.
    /// </param>
    internal string Explain(string cause, string remedy) =>
        $"{cause} {(IsConversion ? ConversionRemedy : remedy)}".TrimEnd();

    internal bool Includes(string bucket) => Buckets.Count == 0 || Buckets.Contains(bucket);
}
