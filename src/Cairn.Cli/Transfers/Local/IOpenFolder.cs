using Microsoft.Win32.SafeHandles;

namespace Cairn.Cli.Transfers.Local;

/// <summary>A local folder whose entries a transfer changes. Each name is one segment that the system allows.</summary>
/// <remarks>Concurrency: all methods may be called at once. Failure: an IOException.</remarks>
internal interface IOpenFolder : IDisposable
{
    /// <returns>Null if the name does not exist.</returns>
    FileStatus? Find(string name, bool followsLink);

    /// <summary>Opens a subfolder, but never a link to one.</summary>
    /// <returns>Null if the name does not exist.</returns>
    IOpenFolder? TryOpenFolder(string name);

    /// <summary>Opens this folder again. The caller disposes the result.</summary>
    IOpenFolder Reopen();

    void EnsureFolder(string name);

    /// <summary>Creates a file for writing that will later be renamed.</summary>
    /// <param name="draft">The name of the new file, which must not exist.</param>
    /// <param name="name">The name that the file will get.</param>
    /// <param name="old">The file that has this name, if any. The new file gets its permissions.</param>
    SafeFileHandle CreateDraft(string draft, string name, FileStatus? old);

    /// <summary>Renames a closed file, and replaces a file that has the new name.</summary>
    void Rename(string from, string to);

    void Delete(string name);

    void DeleteEmptyFolder(string name);

    /// <summary>Makes the names in this folder durable.</summary>
    void Sync();

    /// <summary>Returns a key that is equal for all folders that one call of <see cref="SyncGroup"/> covers.</summary>
    object ReadSyncGroup();

    /// <summary>Makes the files that were written to the folders of this group durable, with their paths.</summary>
    void SyncGroup();
}
