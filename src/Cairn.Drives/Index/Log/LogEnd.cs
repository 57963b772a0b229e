namespace Cairn.Drives.Index.Log;

/// <summary>The result of reading a log to its end.</summary>
/// <param name="OldestFile">The number of the first file. It is above NewestFile if there are no files.</param>
/// <param name="NewestFile">The number of the last file.</param>
/// <param name="NextSequence">The sequence number of the record that would come next.</param>
/// <param name="IsLossy">True if the log is damaged before its end, so that acknowledged writes are lost.</param>
internal readonly record struct LogEnd(long OldestFile, long NewestFile, long NextSequence, bool IsLossy)
{
    /// <summary>The parts of the files that are lost.</summary>
    public IReadOnlyList<LostRecords> Lost { get; init; } = [];

    /// <summary>The flipped bits, whose records count as intact. The files themselves are still damaged.</summary>
    public IReadOnlyList<CorrectedByte> Corrected { get; init; } = [];

    /// <summary>The size of the intact records that begin the newest file. A torn record may follow them.</summary>
    public long IntactBytes { get; init; }

    /// <summary>Where the last of those records begins, or 0 if there is none.</summary>
    public long LastRecordOffset { get; init; }
}
