using System.Runtime.InteropServices;
using Cairn.Drives.Index.RocksDb;
using Cairn.Server.Options;

namespace Cairn.Server.Lifecycle;

/// <summary>Loads the native libraries that a delivered build brings along, and takes note of one that the user names.</summary>
/// <remarks>
/// Purpose: a machine without OpenSSL runs the delivered folder as it is. The dynamic linker resolves a
/// name by the libraries that are already loaded before it searches the system, so loading the folder's own copies
/// first is enough; no library has to be patched and no environment to be set. A library that the system has is taken from
/// there, since the system keeps it safe.
/// Concurrency: before anything else, on the first thread.
/// </remarks>
internal static class NativeLibraries
{
    private const string FolderName = "native";

    /// <summary>Loads what the system lacks of the folder beside the executable, which a development build does not have.</summary>
    /// <exception cref="DllNotFoundException">A library of the folder cannot be loaded; the message is the linker's.</exception>
    public static void Load()
    {
        if (Environment.GetEnvironmentVariable(ServerSettings.RocksDbVariable) is { Length: > 0 } path)
        {
            RocksDbLibrary.Use(path);
        }

        string folder = Path.Combine(AppContext.BaseDirectory, FolderName);
        if (!Directory.Exists(folder))
        {
            return;
        }

        // A library loads once those it needs are there: each round loads at least one, or none ever will.
        List<string> waiting = [.. Directory.EnumerateFiles(folder).Order(StringComparer.Ordinal)];
        while (waiting.Count > 0)
        {
            if (waiting.RemoveAll(path => NativeLibrary.TryLoad(Path.GetFileName(path), out _) || NativeLibrary.TryLoad(path, out _)) == 0)
            {
                NativeLibrary.Load(waiting[0]);
            }
        }
    }
}
