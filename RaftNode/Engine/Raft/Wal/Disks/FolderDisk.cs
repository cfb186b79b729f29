using System.Diagnostics.CodeAnalysis;
using RaftNode.Persistence.Files;

namespace RaftNode.Raft.Wal.Disks;

/// <summary>Implements <see cref="IDisk"/> for a file system directory that is locked for exclusive use by one process.</summary>
internal sealed class FolderDisk : IDisk, IDisposable
{
    /// <summary>
    /// The name of the lock file that the owning process keeps open. The operating system releases the lock when the process exits.
    /// </summary>
    public const string LockName = "lock";

    /// <summary>The maximum time to wait for another process to release the directory lock.</summary>
    /// <remarks>
    /// A replacement container can start before the old container has exited. This timeout is twice the default 30-second shutdown grace
    /// period.
    /// </remarks>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly string _folder;
    private readonly FileStream _lock;

    /// <summary>Opens and locks a directory, creating it if necessary.</summary>
    /// <exception cref="DiskException">The directory can't be created or is locked by another process.</exception>
    public FolderDisk(string folder)
        : this(folder, TimeSpan.Zero, static _ => { })
    {
    }

    /// <summary>Opens and locks a directory, waiting for another process to release the lock if necessary.</summary>
    /// <param name="folder">The path of the directory, which is created if it doesn't exist.</param>
    /// <param name="patience">The maximum time to wait for the lock.</param>
    /// <param name="tell">The callback that is invoked once with the error message if the lock isn't immediately available.</param>
    /// <param name="flushFolder">
    /// An optional replacement for <see cref="FolderSync.Flush"/> that is used while creating the directory.
    /// </param>
    /// <exception cref="DiskException">The directory can't be created, or it is still locked after the timeout.</exception>
    public FolderDisk(string folder, TimeSpan patience, Action<string> tell, Action<string>? flushFolder = null)
    {
        _folder = Path.GetFullPath(folder);
        Try(() => CreateDurably(new DirectoryInfo(_folder), flushFolder ?? FolderSync.Flush));
        _lock = Try(() => Lock(patience, tell));
    }

    public IReadOnlyList<string> List() => Try(() => DataFiles.In(_folder, "*").Select(path => Path.GetFileName(path)!).ToArray());

    public IDiskFile Open(string name) => new FolderFile(PathOf(name), FileMode.Open);

    public IDiskFile Create(string name) => new FolderFile(PathOf(name), FileMode.Create);

    public void Rename(string name, string to) => Try(() => DataFiles.Move(PathOf(name), PathOf(to), overwrites: true));

    public void Delete(string name) => Try(() => DataFiles.Delete(PathOf(name)));

    public void SyncFolder() => Try(() => FolderSync.Flush(_folder));

    public void Dispose() => _lock.Dispose();

    /// <summary>
    /// Creates a directory and fsyncs its parent so that the directory survives a power loss. The parent is synced even if the directory
    /// exists, because an earlier process may have crashed before syncing it.
    /// </summary>
    private static void CreateDurably(DirectoryInfo folder, Action<string> flushFolder)
    {
        if (folder.Parent is not { } parent)
        {
            return;
        }

        if (!parent.Exists)
        {
            CreateDurably(parent, flushFolder);
        }

        folder.Create();
        try
        {
            flushFolder(parent.FullName);
        }
        catch (IOException problem) when (FileErrors.IsDenied(problem.GetBaseException()))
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
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new DiskException(problem.Message, problem);
        }
    }

    [SuppressMessage(
        "ApiDesign",
        "RS0030",
        Justification = "Polling with a timeout is required because the operating system doesn't signal when a file lock is released.")]
    private FileStream Lock(TimeSpan patience, Action<string> tell)
    {
        for (var waited = TimeSpan.Zero; ; waited += PollInterval)
        {
            try
            {
                return new FileStream(PathOf(LockName), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            }
            catch (IOException problem) when (waited < patience)
            {
                if (waited == TimeSpan.Zero)
                {
                    tell(problem.Message);
                }

                Thread.Sleep(PollInterval);
            }
            catch (IOException problem)
            {
                throw new IOException($"Could not lock {_folder}. Another process may be using the directory: {problem.Message}", problem);
            }
        }
    }

    private string PathOf(string name) => Path.Combine(_folder, name);
}
