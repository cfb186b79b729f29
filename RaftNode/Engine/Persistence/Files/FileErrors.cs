using System.Runtime.InteropServices;

namespace RaftNode.Persistence.Files;

/// <summary>
/// Classifies the operating system error behind a file I/O exception. The exception's HResult is the errno on Unix and wraps the Win32
/// error code on Windows.
/// </summary>
internal static class FileErrors
{
    private const int WindowsError = unchecked((int)0x80070000);
    private const int CodeMask = 0xFFFF;

    private const int NoSpace = 28;
    private const int WindowsHandleDiskFull = WindowsError | 39;
    private const int WindowsDiskFull = WindowsError | 112;
    private const int WindowsQuotaExceeded = WindowsError | 1295;

    private const int AccessDenied = 13;
    private const int WindowsAccessDenied = WindowsError | 5;
    private const int WindowsSharingViolation = WindowsError | 32;

    private const int BadDescriptor = 9;
    private const int IsDirectory = 21;
    private const int InvalidArgument = 22;
    private const int WindowsInvalidFunction = WindowsError | 1;
    private const int WindowsNotSupported = WindowsError | 50;
    private const int WindowsInvalidParameter = WindowsError | 87;

    /// <summary>Gets the value of EDQUOT, which differs between Linux and macOS or BSD.</summary>
    private static int QuotaExceeded => OperatingSystem.IsLinux() ? 122 : 69;

    /// <summary>Creates an exception for the error from the last P/Invoke call.</summary>
    public static IOException GetLastError()
    {
        var error = Marshal.GetLastPInvokeError();
        return new IOException(Marshal.GetPInvokeErrorMessage(error), error);
    }

    /// <summary>Determines whether the exception indicates a full disk or an exceeded disk quota.</summary>
    public static bool IsFull(Exception exception) =>
        exception.HResult is NoSpace or WindowsHandleDiskFull or WindowsDiskFull or WindowsQuotaExceeded
            || exception.HResult == QuotaExceeded;

    public static bool IsDenied(Exception exception) => exception.HResult is AccessDenied or WindowsAccessDenied;

    /// <summary>Determines whether the exception may have been caused by another process having the file open on Windows.</summary>
    public static bool IsInUse(Exception exception) =>
        OperatingSystem.IsWindows() && exception.HResult is WindowsAccessDenied or WindowsSharingViolation;

    /// <summary>Determines whether the exception indicates that the file system doesn't support the operation on a directory.</summary>
    public static bool IsUnsupported(Exception exception) => exception.HResult
        is BadDescriptor or IsDirectory or InvalidArgument or WindowsInvalidFunction or WindowsNotSupported or WindowsInvalidParameter;

    /// <summary>Returns the operating system's error message, without the file path that .NET adds.</summary>
    public static string Describe(Exception exception) => exception switch
    {
        // .NET reports EFBIG as an ArgumentOutOfRangeException.
        ArgumentOutOfRangeException => "File too large",
        UnauthorizedAccessException => "Permission denied",
        _ when (exception.HResult & ~CodeMask) is 0 or WindowsError =>
            Marshal.GetPInvokeErrorMessage(exception.HResult & CodeMask).TrimEnd(),
        _ => exception.Message,
    };
}
