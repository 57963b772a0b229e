namespace Cairn.Cli.Transfers;

/// <summary>How a sync decides that an entry which has the same size on both sides needs no copy.</summary>
internal enum SyncRule
{
    /// <summary>The times of a file show that nothing has changed, or else the contents are equal.</summary>
    TimesThenContent,

    /// <summary>The contents are equal, and the target can be read.</summary>
    Content,

    /// <summary>The size alone is enough.</summary>
    Size,

    /// <summary>Like <see cref="TimesThenContent"/>, but a file must also have the time of its object.</summary>
    ExactTimes,

    /// <summary>The ETags are equal, or the copy has recorded the ETag of its source. This is the rule of a mirror.</summary>
    SourceETag,
}
