namespace Cairn.Drives.Os;

/// <summary>Turns the framework's file exceptions into the drive's faults.</summary>
internal static class OsFault
{
    private const int NotPermitted = 1;
    private const int AccessDenied = 13;
    private const int InvalidArgument = 22;
    private const int TooManyFilesInSystem = 23;
    private const int TooManyFilesInProcess = 24;
    private const int NoSpaceLeft = 28;
    private const int QuotaExceeded = 122;

    public static T Guard<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception e) when (e is IOException and not DriveIoException or UnauthorizedAccessException or ObjectDisposedException)
        {
            throw ToDriveException(e);
        }
    }

    public static void Guard(Action work) => Guard(() =>
    {
        work();
        return true;
    });

    public static DriveIoException FromErrno(int error, string act) =>
        new(FaultOf(error), $"{act} failed: {System.Runtime.InteropServices.Marshal.GetPInvokeErrorMessage(error)}.")
        {
            IsDenied = error is NotPermitted or AccessDenied,
            IsOutOfResources = IsOutOfDescriptors(error),
        };

    public static DriveIoException ToDriveException(Exception e) => e switch
    {
        FileNotFoundException or DirectoryNotFoundException => new DriveIoException(DriveFault.NotFound, e.Message, e),
        ObjectDisposedException => new DriveIoException(DriveFault.Offline, "The file is closed.", e),
        _ => new DriveIoException(FaultOf(e.HResult & 0xffff), e.Message, e)
        {
            IsDenied = e is UnauthorizedAccessException,
            IsOutOfResources = IsOutOfDescriptors(e),
        },
    };

    /// <summary>The process or the system has too many open files, which says nothing about the file or its drive.</summary>
    public static bool IsOutOfDescriptors(Exception e) => e is IOException && IsOutOfDescriptors(e.HResult);

    /// <summary>Whether the system call rejected its arguments (EINVAL).</summary>
    public static bool IsInvalid(IOException e) => (e.HResult & 0xffff) == InvalidArgument;

    private static bool IsOutOfDescriptors(int error) => error is TooManyFilesInSystem or TooManyFilesInProcess;

    private static DriveFault FaultOf(int error) => error switch
    {
        NoSpaceLeft or QuotaExceeded => DriveFault.Full,
        TooManyFilesInSystem or TooManyFilesInProcess => DriveFault.Busy,
        _ => DriveFault.Io,
    };
}
