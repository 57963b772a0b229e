namespace Cairn.Drives.Mounting;

/// <summary>Replaces a damaged index with a new one that holds all of its readable rows.</summary>
internal static class IndexRepair
{
    public static Task<IndexRepairResult> RunAsync(IndexRepairParts parts, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    /// <summary>Deletes the old indexes that repairs have kept in a drive's folder. It waits for the device.</summary>
    public static void DeleteOldIndexes(string root) => throw new NotSupportedException();
}
