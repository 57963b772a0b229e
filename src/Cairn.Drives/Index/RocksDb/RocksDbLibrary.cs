using System.Reflection;
using System.Runtime.InteropServices;

namespace Cairn.Drives.Index.RocksDb;

/// <summary>Loads RocksDB's shared library: the bundled one, or another that the user specifies.</summary>
/// <remarks>
/// Purpose: the bundled library needs the C library of Debian, Ubuntu, Fedora and related systems. On others, such as
/// Alpine, the user can specify the system's own RocksDB. Every release from 7.8 on has the functions that are used
/// here.
/// Concurrency: call <see cref="Use"/> before the first index is opened.
/// </remarks>
public static class RocksDbLibrary
{
    internal const string Name = "rocksdb";

    private static readonly Lazy<nint> Handle = new(Find);
    private static string? _path;

    /// <summary>Selects a library to load instead of the bundled one.</summary>
    /// <param name="path">A file, or a name that the dynamic linker finds.</param>
    public static void Use(string path) => _path = path;

    /// <exception cref="Os.DriveIoException">The library cannot be loaded; the message is for the user.</exception>
    internal static void Load() => _ = Handle.Value;

    /// <summary>Finds a function that not every release has.</summary>
    internal static bool TryFind(string function, out nint address) =>
        NativeLibrary.TryGetExport(Handle.Value, function, out address);

    private static nint Find()
    {
        Assembly assembly = Assembly.GetExecutingAssembly();
        try
        {
            nint handle = _path is null ? NativeLibrary.Load("lib" + Name, assembly, null) : NativeLibrary.Load(_path);
            NativeLibrary.SetDllImportResolver(assembly, (name, _, _) => name == Name ? handle : 0);
            return handle;
        }
        catch (Exception e) when (e is DllNotFoundException or BadImageFormatException)
        {
            throw new Os.DriveIoException(
                DriveFault.Io,
                $"The RocksDB library {_path ?? "of this build"} cannot be loaded. Set CAIRN_ROCKSDB_LIBRARY to use another one, "
                + $"such as the system's librocksdb.so, version 7.8 or later. ({e.Message.ReplaceLineEndings(" ").Trim()})",
                e);
        }
    }
}
