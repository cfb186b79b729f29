namespace RaftNode.Telemetry.Logging.Writers;

/// <summary>
/// Writes log output to a file with size-based rotation. The file is reopened for each batch, so it is recreated without a signal if it was
/// moved or deleted.
/// </summary>
/// <remarks>
/// On rotation, the current file becomes <c>name.1</c>, the previous <c>name.1</c> becomes <c>name.2</c>, and the oldest file is deleted.
/// </remarks>
/// <param name="path">The path of the log file.</param>
/// <param name="settings">The settings that specify the maximum file size and the number of rotated files to keep.</param>
internal sealed class LogFile(string path, LogSettings settings) : ILogTarget
{
    public void Write(ReadOnlySpan<byte> lines)
    {
        try
        {
            Append(lines);
        }
        catch (UnauthorizedAccessException exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }

    /// <summary>Verifies that the log file is writable, creating it if necessary.</summary>
    /// <exception cref="IOException">The log file can't be written.</exception>
    public void Check() => Write([]);

    private void Append(ReadOnlySpan<byte> lines)
    {
        var file = Open();
        try
        {
            if (settings.MaxFileBytes > 0 && file.Length > 0 && file.Length + lines.Length > settings.MaxFileBytes)
            {
                file.Dispose();
                Rotate();
                file = Open();
            }

            file.Write(lines);
        }
        finally
        {
            file.Dispose();
        }
    }

    /// <summary>Opens the file for appending, while allowing other processes to read, move or delete it.</summary>
    private FileStream Open() => new(path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);

    private void Rotate()
    {
        for (var number = settings.MaxOldFiles - 1; number >= 1; number--)
        {
            if (File.Exists(GetRotatedPath(number)))
            {
                File.Move(GetRotatedPath(number), GetRotatedPath(number + 1), overwrite: true);
            }
        }

        if (settings.MaxOldFiles == 0)
        {
            File.Delete(path);
        }
        else
        {
            File.Move(path, GetRotatedPath(1), overwrite: true);
        }
    }

    private string GetRotatedPath(int number) => $"{path}.{number}";
}
