using Microsoft.Win32.SafeHandles;
using RaftNode.Persistence.Files;

namespace RaftNode.Raft.Wal.Disks;

/// <summary>Implements <see cref="IDiskFile"/> for a file in the local file system.</summary>
internal sealed class LocalDiskFile : IDiskFile
{
    private readonly SafeFileHandle _handle;
    private readonly string _path;

    public LocalDiskFile(string path, FileMode mode)
    {
        _path = path;
        _handle = Try(() => File.OpenHandle(path, mode, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete));
    }

    public long Length => Try(() => RandomAccess.GetLength(_handle));

    public int Read(Span<byte> bytes, long offset)
    {
        var total = 0;
        try
        {
            // A read can return fewer bytes than requested, so continue until the buffer is full or the file ends.
            while (total < bytes.Length && RandomAccess.Read(_handle, bytes[total..], offset + total) is var count and > 0)
            {
                total += count;
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new DiskException(exception.Message, exception);
        }

        return total;
    }

    public void Write(ReadOnlySpan<byte> bytes, long offset)
    {
        try
        {
            RandomAccess.Write(_handle, bytes, offset);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new DiskException(exception.Message, FileErrors.IsFull(exception));
        }
        catch (ArgumentOutOfRangeException)
        {
            throw new DiskException($"{_path} has reached the maximum file size allowed by the file system or by ulimit -f", isFull: true);
        }
    }

    public void Truncate(long length) => Try(() =>
    {
        RandomAccess.SetLength(_handle, length);
        return true;
    });

    public void Sync()
    {
        try
        {
            FileSync.FlushData(_handle);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new DiskException($"Could not flush {_path} to disk: {FileErrors.Describe(exception)}", FileErrors.IsFull(exception));
        }
    }

    public void Dispose() => _handle.Dispose();

    private static T Try<T>(Func<T> action)
    {
        try
        {
            return action();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new DiskException(exception.Message, exception);
        }
    }
}
