using Microsoft.Win32.SafeHandles;

namespace Cairn.Cli.Transfers.Local.Portable;

/// <summary>
/// Reads the status of files. .NET reports neither the change time, nor the identity, nor special files.
/// </summary>
/// <remarks>Failure: an IOException with the system's description of the error.</remarks>
internal interface IStatusReader
{
    /// <returns>Null if the path does not exist.</returns>
    FileStatus? Find(string path, bool followsLink);

    FileStatus Stat(SafeFileHandle file);
}
