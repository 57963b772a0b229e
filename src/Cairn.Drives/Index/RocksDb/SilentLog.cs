using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Cairn.Drives.Index.RocksDb;

/// <summary>Discards RocksDB's own messages, so that it writes none to the drive.</summary>
/// <remarks>
/// Purpose: one RocksDB thread flushes the message files of all databases. It would block on a drive that hangs, and
/// every other drive would then wait for it while closing. RocksDB also reports every error to its caller.
/// </remarks>
internal static unsafe class SilentLog
{
    private const int FatalLevel = 4;

    /// <summary>
    /// Silences the database. Libraries before release 8 do not support this, and continue to write their message
    /// files.
    /// </summary>
    public static void TrySetFor(nint options)
    {
        if (RocksDbLibrary.TryFind("rocksdb_logger_create_callback_logger", out nint create)
            && RocksDbLibrary.TryFind("rocksdb_logger_destroy", out nint destroy))
        {
            nint log = ((delegate* unmanaged[Cdecl]<int, delegate* unmanaged[Cdecl]<nint, uint, byte*, nuint, void>, nint, nint>)create)(
                FatalLevel, &Drop, 0);
            RocksDbNative.OptionsSetInfoLog(options, log);
            ((delegate* unmanaged[Cdecl]<nint, void>)destroy)(log);
        }
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static void Drop(nint state, uint level, byte* message, nuint length)
    {
        // The message is discarded.
    }
}
