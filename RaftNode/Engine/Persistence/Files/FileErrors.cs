using System.Runtime.InteropServices;

namespace RaftNode.Persistence.Files;

/// <summary>Reads the system's error in the exception of a file operation. Its HResult is the errno, or wraps Windows's code.</summary>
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
    private const int IsFolder = 21;
    private const int InvalidArgument = 22;
    private const int WindowsInvalidFunction = WindowsError | 1;
    private const int WindowsNotSupported = WindowsError | 50;
    private const int WindowsInvalidParameter = WindowsError | 87;

    /// <summary>EDQUOT has another number on macOS and the BSDs.</summary>
    private static int QuotaExceeded => OperatingSystem.IsLinux() ? 122 : 69;

    /// <summary>The error of the last native call.</summary>
    public static IOException Last()
    {
        var error = Marshal.GetLastPInvokeError();
        return new IOException(Marshal.GetPInvokeErrorMessage(error), error);
    }

    /// <summary>Whether the disk or the user's quota is full.</summary>
    public static bool IsFull(Exception problem) =>
        problem.HResult is NoSpace or WindowsHandleDiskFull or WindowsDiskFull or WindowsQuotaExceeded || problem.HResult == QuotaExceeded;

    public static bool IsDenied(Exception problem) => problem.HResult is AccessDenied or WindowsAccessDenied;

    /// <summary>Whether Windows may have refused because another program has the file open.</summary>
    public static bool IsInUse(Exception problem) =>
        OperatingSystem.IsWindows() && problem.HResult is WindowsAccessDenied or WindowsSharingViolation;

    /// <summary>Whether the file system has no such operation for a folder.</summary>
    public static bool IsUnsupported(Exception problem) => problem.HResult
        is BadDescriptor or IsFolder or InvalidArgument or WindowsInvalidFunction or WindowsNotSupported or WindowsInvalidParameter;

    /// <summary>The system's own words, without the path that the runtime adds.</summary>
    public static string Describe(Exception problem) => problem switch
    {
        // The runtime reports EFBIG so.
        ArgumentOutOfRangeException => "File too large",
        UnauthorizedAccessException => "Permission denied",
        _ when (problem.HResult & ~CodeMask) is 0 or WindowsError => Marshal.GetPInvokeErrorMessage(problem.HResult & CodeMask).TrimEnd(),
        _ => problem.Message,
    };
}
