using System.Diagnostics.CodeAnalysis;
using RaftNode.Persistence.Files;

namespace RaftNode.Raft.Wal.Disks;

/// <summary>A folder of the system, which one process has at a time.</summary>
internal sealed class FolderDisk : IDisk, IDisposable
{
    /// <summary>A file that the folder's owner keeps open. The system closes it when the process is killed.</summary>
    public const string LockName = "lock";

    /// <summary>
    /// The time to wait for a folder that another process has: where containers are replaced, the new one starts before the former one has
    /// ended, and twice the 30 s that it is given for that by default are enough.
    /// </summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly string _folder;
    private readonly FileStream _lock;

    /// <summary>Takes a folder, which is made if it is not there.</summary>
    /// <exception cref="DiskException">The folder cannot be made, or another process has locked it.</exception>
    public FolderDisk(string folder)
        : this(folder, TimeSpan.Zero, static _ => { })
    {
    }

    /// <summary>Takes a folder as soon as no other process has it.</summary>
    /// <param name="folder">The folder, which is made if it is not there.</param>
    /// <param name="patience">The longest time to wait.</param>
    /// <param name="tell">Called once, with the reason, when the wait begins.</param>
    /// <param name="flushFolder">Takes the place of <see cref="FolderSync.Flush"/> while the folder is made.</param>
    /// <exception cref="DiskException">The folder cannot be made, or another process still has its lock.</exception>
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
    /// Makes a folder and brings its name to the disk: a loss of power could otherwise take the whole log along. A folder that exists is
    /// treated alike, since the process that made it may have been killed before the sync.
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
            // A sync needs the right to read the parent, and a member needs only the right to enter it.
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
        Justification = "This is the condition with its deadline: the system does not tell when a lock is released.")]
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
                throw new IOException($"{_folder} cannot be used, another process may have it: {problem.Message}", problem);
            }
        }
    }

    private string PathOf(string name) => Path.Combine(_folder, name);
}
