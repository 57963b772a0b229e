using System.Runtime.InteropServices;
using Cairn.Drives.Os;

namespace Cairn.Drives.Index.RocksDb;

/// <summary>Turns RocksDB's error texts into faults.</summary>
internal static unsafe class RocksDbStatus
{
    private const int Eio = 5;

    /// <summary>Copies and frees the error text. Returns null if there was no error.</summary>
    public static string? Take(byte* error)
    {
        if (error is null)
        {
            return null;
        }

        string text = Marshal.PtrToStringUTF8((nint)error) ?? string.Empty;
        RocksDbNative.Free(error);
        return text;
    }

    public static void ThrowOn(byte* error)
    {
        if (Take(error) is { } text)
        {
            throw ToException(text);
        }
    }

    public static bool IsIncomplete(string text) => text.StartsWith("Result incomplete", StringComparison.Ordinal);

    public static DriveIoException ToException(string text)
    {
        // This comes first, because RocksDB reports a table that it cannot open at its start as corruption.
        if (text.Contains("Too many open files", StringComparison.Ordinal))
        {
            return new DriveIoException(DriveFault.Busy, "RocksDB: " + text) { IsOutOfResources = true };
        }

        DriveFault fault = FaultOf(text);
        return new DriveIoException(fault, "RocksDB: " + text) { IsOfIndex = fault == DriveFault.Corrupt || IsBadSector(text) };
    }

    /// <summary>
    /// Translates an error from opening the database. A missing file means that a file system repair or an interrupted
    /// removal has taken it from the index. A missing family means that the creation of the index was interrupted.
    /// </summary>
    public static DriveIoException ToOpeningException(string text) =>
        text.Contains("No such file", StringComparison.Ordinal) || text.Contains("Column family not found", StringComparison.Ordinal)
            ? new DriveIoException(DriveFault.Corrupt, "RocksDB: " + text) { IsOfIndex = true }
            : ToException(text);

    // A repair skips unreadable sectors, but it does not help against failed writes. The words for EIO depend on the C library.
    private static bool IsBadSector(string text) =>
        (text.Contains("While pread", StringComparison.Ordinal) || text.Contains("While reading file", StringComparison.Ordinal))
        && text.Contains(Marshal.GetPInvokeErrorMessage(Eio), StringComparison.Ordinal);

    // The C interface gives no code, only the words of Status::ToString, which have not changed in ten years.
    private static DriveFault FaultOf(string text) =>
        text.StartsWith("Corruption", StringComparison.Ordinal) ? DriveFault.Corrupt
        : text.Contains("No space left", StringComparison.Ordinal) ? DriveFault.Full
        : DriveFault.Io;
}
