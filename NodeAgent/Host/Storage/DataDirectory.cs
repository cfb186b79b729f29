using System.Security.Cryptography;
using System.Text;
using NodeAgent.Core;
using NodeAgent.Host.Common;

namespace NodeAgent.Host.Storage;

/// <summary>Provides access to a node's volume. Changes run in order on their own thread, so a slow disk doesn't block the core.</summary>
internal sealed class DataDirectory : IDataDirectory
{
    /// <summary>The prefix of the host's own files, which the core doesn't see.</summary>
    public const string HostPrefix = ".agent-";

    /// <summary>The size of the file that is deleted to make room on a full disk. It's enough for several small files.</summary>
    private const int ReserveBytes = 64 * 1024;

    /// <summary>The time between attempts to create the reserve again.</summary>
    private static readonly TimeSpan ReserveInterval = TimeSpan.FromSeconds(30);

    private readonly EventLoop _writer = new("Disk");
    private readonly string _root;
    private readonly string _reserve;
    private readonly Action<string> _log;
    private Deadline _nextReserve = new(TimeSpan.Zero);
    private string? _lastError;

    public DataDirectory(string root, Action<string> log)
    {
        _root = root;
        _reserve = GetPath(HostPrefix + "reserve");
        _log = log;
        _writer.Post(Reserve);
    }

    /// <summary>Returns the text of a file, or null if it doesn't exist.</summary>
    /// <remarks>Any other failure ends the node, because treating an unreadable record as missing could lose data.</remarks>
    public string? Read(string path)
    {
        try
        {
            return File.ReadAllText(GetPath(path));
        }
        catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    public long? GetWriteTime(string path) =>
        Path.Exists(GetPath(path)) ? new DateTimeOffset(File.GetLastWriteTimeUtc(GetPath(path))).ToUnixTimeSeconds() : null;

    public long GetSize(string path) => new FileInfo(GetPath(path)) is { Exists: true } file ? file.Length : 0;

    public IReadOnlyList<string> List(string directory) => Directory.Exists(GetPath(directory))
        ? [.. Directory.GetFileSystemEntries(GetPath(directory)).Select(entry => Path.GetFileName(entry))
            .Where(name => !name.StartsWith(HostPrefix, StringComparison.Ordinal)).Order(StringComparer.Ordinal)]
        : [];

    public Task<bool> SaveAsync(string path, string text) =>
        ChangeAsync(() => SmallFile.Replace(GetPath(path), Encoding.UTF8.GetBytes(text), isPrivate: true, isDurable: true));

    /// <summary>Replaces a file that the node can do without. It doesn't wait for the disk or use the reserve.</summary>
    public void SaveHint(string path, string text) => _writer.Post(() => SmallFile.TryWriteLine(GetPath(path), text));

    public string? ReadHint(string path) => SmallFile.TryRead(GetPath(path));

    public Task<bool> FlushAsync(string directory, string prefix) => ChangeAsync(() =>
    {
        foreach (var name in List(directory).Where(name => name.StartsWith(prefix, StringComparison.Ordinal)))
        {
            var path = Path.Combine(GetPath(directory), name);
            try
            {
                SmallFile.Sync(path);
            }
            catch (IOException) when (!File.Exists(path))
            {
                // The server deletes the older files of its AOF after a rewrite.
            }
        }
    });

    public Task<bool> DeleteAsync(string path) => ChangeAsync(() =>
    {
        var entry = GetPath(path);
        if (Directory.Exists(entry))
        {
            Directory.Delete(entry, recursive: true);
        }
        else if (File.Exists(entry))
        {
            File.Delete(entry);
        }
        else
        {
            return;
        }

        SyncParent(entry);
    });

    public Task<bool> MoveAsync(string path, string target) => ChangeAsync(() =>
    {
        var (from, to) = (GetPath(path), GetPath(target));
        if (!Path.Exists(from))
        {
            return;
        }

        var parent = Directory.CreateDirectory(Path.GetDirectoryName(to)!).FullName;
        SyncParent(parent);
        if (Directory.Exists(from))
        {
            Directory.Move(from, to);
        }
        else
        {
            File.Move(from, to, overwrite: true);
        }

        SyncParent(to);
        SyncParent(from);
    });

    private void SyncParent(string path) => SmallFile.Sync(path == _root ? _root : Path.GetDirectoryName(path)!);

    private string GetPath(string path) => Path.Combine(_root, path);

    private Task<bool> ChangeAsync(Action change) => _writer.CallAsync(() =>
    {
        var error = Try(change);
        if (error?.HResult is Libc.NoSpace or Libc.QuotaExceeded && SmallFile.Try(() => File.Delete(_reserve)))
        {
            _nextReserve = new(ReserveInterval);
            error = Try(change);
        }

        if (error is null)
        {
            _writer.Post(Reserve);
        }
        else if (error.Message != _lastError)
        {
            _log($"failed to write to the data directory: {error.Message}");
        }

        _lastError = error?.Message;
        return error is null;
    });

    private static Exception? Try(Action change)
    {
        try
        {
            change();
            return null;
        }
        catch (Exception exception) when (SmallFile.IsFailure(exception))
        {
            return exception;
        }
    }

    /// <summary>Creates the reserve if it's missing. Its contents are random, so that a file system can't compress them.</summary>
    private void Reserve()
    {
        if (!_nextReserve.HasPassed)
        {
            return;
        }

        _nextReserve = new(ReserveInterval);
        if (!File.Exists(_reserve) && !SmallFile.Try(() => File.WriteAllBytes(_reserve, RandomNumberGenerator.GetBytes(ReserveBytes))))
        {
            _ = SmallFile.Try(() => File.Delete(_reserve));
        }
    }
}
