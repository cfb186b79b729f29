using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using NodeAgent.Core.Nodes;
using NodeAgent.Host.Common;

namespace NodeAgent.Host.Platform;

/// <summary>Specifies what a newer revision wants from the one that owns the data directory.</summary>
internal enum Succession
{
    None,

    /// <summary>The running revision should stop when its peers can spare it.</summary>
    Requested,

    /// <summary>An operator has told the running revision to stop without waiting for its peers.</summary>
    Forced,
}

/// <summary>Lets the revisions of an Azure container app take turns with their data directory. Its methods can block.</summary>
/// <remarks>
/// Azure runs a new revision alongside the old one until the new one's port is open. It restarts an old revision that exits, which then
/// resumes if its successor dies. The file <c>revisions</c> lists all revisions, oldest first. Each has three files in <c>.revisions</c>:
/// NAME.sh, NAME.alive (locked while its container runs) and NAME.started. The owner of the directory locks <c>in-use</c>.
/// </remarks>
[SupportedOSPlatform("linux")]
internal sealed class Revisions(string root, string revision)
{
    /// <summary>The permissions of a lock file before the umask applies, which are 0666.</summary>
    private const int LockFileMode = 0x1B6;

    private readonly string _list = Path.Combine(root, "revisions");

    /// <summary>Gets the file that an operator creates to make the running revision give way.</summary>
    public string OverrideFile { get; } = Path.Combine(root, "give-way");

    public string Latest => ReadList().LastOrDefault() ?? revision;

    /// <summary>Lists this revision as running, and saves its script.</summary>
    /// <remarks>All revisions share the mounted script. Without its own copy, an old revision would resume with the new settings.</remarks>
    public void Register(string script)
    {
        var saved = GetFile(revision, "sh");
        if (new FileInfo(saved) is not { Exists: true, Length: > 0 })
        {
            SmallFile.Replace(saved, File.ReadAllBytes(script), isDurable: true);
        }

        if (Libc.Lock(Open(GetFile(revision, "alive"), Libc.CloseOnExec), Libc.SharedLock) != 0)
        {
            throw new StartException($"failed to lock {GetFile(revision, "alive")}. Use a volume that supports file locks.");
        }

        if (!(File.Exists(_list) && File.ReadAllLines(_list).Contains(revision)))
        {
            File.AppendAllText(_list, revision + "\n");
        }
    }

    /// <summary>Tries to lock the data directory. The server inherits the lock, in case it outlives the agent.</summary>
    public bool TryOwn()
    {
        if (FindLiveSuccessor() is not null)
        {
            return false;
        }

        var file = Open(Path.Combine(root, "in-use"), 0);
        if (Libc.Lock(file, Libc.ExclusiveLock | Libc.NonBlocking) != 0)
        {
            _ = Libc.Close(file);
            return false;
        }

        // A full disk must not keep the node from starting.
        _ = SmallFile.Try(() => File.WriteAllBytes(GetFile(revision, "started"), []));
        File.Delete(OverrideFile);
        return true;
    }

    /// <summary>Returns what a successor wants. One that has had the data directory and exited doesn't get another turn.</summary>
    public Succession Check() => FindLiveSuccessor() is not { } successor ? Succession.None
        : File.Exists(OverrideFile) ? Succession.Forced
        : File.Exists(GetFile(successor, "started")) ? Succession.None
        : Succession.Requested;

    private static int Open(string path, int flags) =>
        Libc.Open(path, Libc.ReadWrite | Libc.Create | flags, LockFileMode) is >= 0 and var file
            ? file
            : throw new IOException($"{Marshal.GetLastPInvokeErrorMessage()}: '{path}'");

    private string[] ReadList() => SmallFile.TryRead(_list)?.Split('\n', StringSplitOptions.RemoveEmptyEntries) ?? [];

    private string GetFile(string name, string extension) => Path.Combine(root, ".revisions", $"{name}.{extension}");

    /// <summary>Returns the latest revision if it's another one and its container is running; otherwise, null.</summary>
    private string? FindLiveSuccessor()
    {
        var latest = Latest;
        var file = latest == revision ? -1 : Libc.Open(GetFile(latest, "alive"), Libc.ReadWrite | Libc.CloseOnExec, 0);
        if (file < 0)
        {
            return null;
        }

        var isLocked = Libc.Lock(file, Libc.ExclusiveLock | Libc.NonBlocking) != 0;
        _ = Libc.Close(file);
        return isLocked ? latest : null;
    }
}
