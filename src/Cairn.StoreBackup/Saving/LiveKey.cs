using Cairn.Backup.Format;

namespace Cairn.StoreBackup.Saving;

/// <summary>A key of the catalog for which the store has something to save.</summary>
/// <param name="Key">The key in the catalog.</param>
/// <param name="SaveAsync">
/// Receives the entries that were valid so far, saves any new content, and returns the entries that are valid now. It returns the same
/// instance for an entry that has not changed.
/// </param>
internal sealed record LiveKey(string Key, Func<SavedVersion[], CancellationToken, Task<SavedVersion[]>> SaveAsync);
