using System.Diagnostics.CodeAnalysis;
using RaftNode.Persistence.Files;

namespace RaftNode.Raft.Wal.Disks;

/// <summary>Implements <see cref="IDisk"/> for a file system directory that is locked for exclusive use by one process.</summary>
internal sealed class DirectoryDisk : IDisk, IDisposable
{
    /// <summary>
    /// The name of the lock file that the owning process keeps open. The operating system releases the lock when the process exits.
    /// </summary>
    public const string LockName = "lock";

    /// <summary>The maximum time to wait for another process to release the directory lock.</summary>
    /// <remarks>
    /// A replacement container can start before the old container has exited. This timeout is twice the default termination grace period in
    /// Kubernetes (30 seconds).
    /// </remarks>
    public static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly string _directory;
    private readonly FileStream _lock;

    /// <summary>Opens and locks a directory, creating it if necessary.</summary>
    /// <exception cref="DiskException">The directory can't be created or is locked by another process.</exception>
    public DirectoryDisk(string directory)
        : this(directory, TimeSpan.Zero, static _ => { })
    {
    }

    /// <summary>Opens and locks a directory, waiting for another process to release the lock if necessary.</summary>
    /// <param name="directory">The path of the directory, which is created if it doesn't exist.</param>
    /// <param name="timeout">The maximum time to wait for the lock.</param>
    /// <param name="onWaiting">The callback that is invoked once with the error message if the lock isn't immediately available.</param>
    /// <param name="flushDirectory">
    /// An optional replacement for <see cref="DirectorySync.Flush"/> that is used while creating the directory.
    /// </param>
    /// <exception cref="DiskException">The directory can't be created, or it is still locked after the timeout.</exception>
    public DirectoryDisk(string directory, TimeSpan timeout, Action<string> onWaiting, Action<string>? flushDirectory = null)
    {
        _directory = Path.GetFullPath(directory);
        Try(() => CreateDurably(new DirectoryInfo(_directory), flushDirectory ?? DirectorySync.Flush));
        _lock = Try(() => Lock(timeout, onWaiting));
    }

    public IReadOnlyList<string> List() => Try(() => DataFiles.GetFiles(_directory, "*").Select(path => Path.GetFileName(path)!).ToArray());

    public IDiskFile Open(string name) => new LocalDiskFile(GetPath(name), FileMode.Open);

    public IDiskFile Create(string name) => new LocalDiskFile(GetPath(name), FileMode.Create);

    public void Rename(string name, string to) => Try(() => DataFiles.Move(GetPath(name), GetPath(to), overwrite: true));

    public void Delete(string name) => Try(() => DataFiles.Delete(GetPath(name)));

    public void SyncDirectory() => Try(() => DirectorySync.Flush(_directory));

    public void Dispose() => _lock.Dispose();

    /// <summary>
    /// Creates a directory and fsyncs its parent so that the directory survives a power loss. The parent is synced even if the directory
    /// exists, because an earlier process may have crashed before syncing it.
    /// </summary>
    private static void CreateDurably(DirectoryInfo directory, Action<string> flushDirectory)
    {
        if (directory.Parent is not { } parent)
        {
            return;
        }

        if (!parent.Exists)
        {
            CreateDurably(parent, flushDirectory);
        }

        directory.Create();
        try
        {
            flushDirectory(parent.FullName);
        }
        catch (IOException exception) when (FileErrors.IsDenied(exception.GetBaseException()))
        {
            // Ignore the error. Syncing the parent requires read permission, but the node may only have permission to traverse it.
        }
    }

    private static void Try(Action action) => Try(() =>
    {
        action();
        return true;
    });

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

    [SuppressMessage(
        "ApiDesign",
        "RS0030",
        Justification = "Polling with a timeout is required because the operating system doesn't signal when a file lock is released.")]
    private FileStream Lock(TimeSpan timeout, Action<string> onWaiting)
    {
        for (var waited = TimeSpan.Zero; ; waited += PollInterval)
        {
            try
            {
                return new FileStream(GetPath(LockName), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            }
            catch (IOException exception) when (waited < timeout)
            {
                if (waited == TimeSpan.Zero)
                {
                    onWaiting(exception.Message);
                }

                Thread.Sleep(PollInterval);
            }
            catch (IOException exception)
            {
                throw new IOException(
                    $"Could not lock {_directory}. Another process may be using the directory: {exception.Message}", exception);
            }
        }
    }

    private string GetPath(string name) => Path.Combine(_directory, name);
}
