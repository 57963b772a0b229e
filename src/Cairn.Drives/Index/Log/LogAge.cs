namespace Cairn.Drives.Index.Log;

/// <summary>What the rows in a series of log files prove about their relation to an index.</summary>
internal enum LogAge
{
    /// <summary>Nothing in the files is provably older or newer than the index.</summary>
    Unknown,

    /// <summary>The index has a change that was made after the last record.</summary>
    Older,

    /// <summary>The files have a change that the index lacks.</summary>
    Newer,
}
