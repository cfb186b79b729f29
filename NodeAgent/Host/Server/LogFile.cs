using System.Text;
using NodeAgent.Host.Common;

namespace NodeAgent.Host.Server;

/// <summary>Reads what a server with a <c>logfile</c> setting has logged since this instance was created.</summary>
internal sealed class LogFile(string path)
{
    private readonly long _start = GetLength(path);

    /// <summary>Returns the end of the new text, or an empty string if there is none or the file can't be read.</summary>
    public string ReadTail()
    {
        var end = GetLength(path);
        var bytes = new byte[Math.Clamp(end - _start, 0, ServerProcess.TailBytes)];
        var isRead = bytes.Length > 0 && SmallFile.Try(() =>
        {
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite);
            _ = RandomAccess.Read(file, bytes, end - bytes.Length);
        });
        return isRead ? Encoding.UTF8.GetString(bytes) : "";
    }

    private static long GetLength(string path) => new FileInfo(path) is { Exists: true } file ? file.Length : 0;
}
