using System.Text;

namespace NodeAgent.Host.Common;

/// <summary>Writes to the container's log. It bypasses <see cref="Console.Out"/>, which takes long to initialize.</summary>
internal static class Output
{
    private static readonly Stream Standard = Console.OpenStandardOutput();

    public static void WriteLine(string text) => Write(Standard, Encoding.UTF8.GetBytes(text + "\n"));

    /// <summary>Prints the reason for a failure, and returns the exit code.</summary>
    public static int Fail(string reason)
    {
        WriteLine(reason);
        return 1;
    }

    public static void Write(Stream stream, ReadOnlySpan<byte> bytes)
    {
        try
        {
            stream.Write(bytes);
        }
        catch (IOException)
        {
            // A node keeps running if its log is on a full disk.
        }
    }
}
