using System.Text.Json;
using RedisLib;

namespace RedisTopologies.Hosting.Planning.Files;

/// <summary>Manages the directory that contains the files of a topology.</summary>
/// <remarks>
/// <c>{topology}/{node}/</c> contains the configuration and data of a process node. <c>{topology}/topology.json</c> contains the state
/// needed to restart nodes with persistent data.
/// </remarks>
/// <param name="root">The full path of the directory.</param>
/// <param name="topology">The name of the topology that owns the directory.</param>
/// <param name="isPersistent">Whether the directory persists after the AppHost exits.</param>
internal sealed class TopologyDirectory(string root, string topology, bool isPersistent) : IDisposable
{
    public const string ConfigurationFile = "redis.conf";
    public const string StateFile = "topology.json";

    /// <summary>
    /// The name of the lock file in a temporary directory. A later AppHost deletes the directory if this file isn't locked.
    /// </summary>
    public const string TemporaryLockName = "lock";

    /// <summary>
    /// The name of the lock file in a persistent directory. It has a different name so that cleanup never mistakes the directory for a
    /// temporary one.
    /// </summary>
    public const string PersistentLockName = "kept.lock";

    private readonly Lock _gate = new();
    private FileStream? _lockFile;
    private string? _written;

    public string Path { get; } = root;

    /// <summary>Gets a value indicating whether the directory persists after the AppHost exits.</summary>
    public bool IsPersistent { get; } = isPersistent;

    public string GetNodePath(string node) => System.IO.Path.Combine(Path, node);

    public string GetConfigurationPath(string node) => System.IO.Path.Combine(GetNodePath(node), ConfigurationFile);

    /// <summary>
    /// Creates the directory and locks it until this instance is disposed or the process exits. The lock prevents two AppHosts from running
    /// servers on the same append-only file.
    /// </summary>
    /// <exception cref="DistributedApplicationException">The directory is in use or isn't writable.</exception>
    public void Acquire()
    {
        lock (_gate)
        {
            if (_lockFile is not null)
            {
                return;
            }

            var name = IsPersistent ? PersistentLockName : TemporaryLockName;
            try
            {
                PrivateFiles.CreateDirectory(Path);
                _lockFile = LockFile.TryAcquire(System.IO.Path.Combine(Path, name), FileMode.OpenOrCreate)
                    ?? throw new DistributedApplicationException(
                        $"Another AppHost or topology is using {Path}, or the lock file '{name}' isn't writable. "
                        + $"Stop the other AppHost, or set a different DataDirectory for {topology}.");
                WriteGitIgnore();
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                throw new DistributedApplicationException(
                    $"{Path} isn't writable ({failure.Message}). Set a writable DataDirectory for {topology}.", failure);
            }
        }
    }

    /// <summary>Reads the state saved by the previous run. Returns null if the directory is new or temporary.</summary>
    /// <param name="mode">The mode of the topology that will use the directory.</param>
    /// <exception cref="DistributedApplicationException">The state file is invalid or belongs to another topology.</exception>
    public PersistedState? ReadState(RedisMode mode)
    {
        var path = System.IO.Path.Combine(Path, StateFile);
        if (!IsPersistent || !File.Exists(path))
        {
            return null;
        }

        try
        {
            var state = PersistedState.Parse(File.ReadAllText(path));
            return state.Topology == topology && state.Mode == mode ? state : throw new DistributedApplicationException(
                $"{Path} contains the data of '{state.Topology}' ({state.Mode}). "
                + $"Set a different DataDirectory for {topology} ({mode}).");
        }
        catch (JsonException exception)
        {
            throw new DistributedApplicationException(
                $"{path} is corrupt ({exception.Message}). Restore it from a backup. If you delete it instead, no data is lost, but the "
                + "nodes get new ports, and the topology forgets any resize.",
                exception);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new DistributedApplicationException($"Failed to read {path}: {failure.Message}", failure);
        }
    }

    /// <summary>
    /// Saves the state for the next run if it has changed. The file is replaced atomically, so a crash leaves either the old or the new
    /// state.
    /// </summary>
    /// <exception cref="IOException">The state file can't be written.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission to write the state file is denied.</exception>
    public void WriteState(PersistedState state)
    {
        var text = state.ToJson();
        if (!IsPersistent || text == _written)
        {
            return;
        }

        PrivateFiles.CreateDirectory(Path);
        var path = System.IO.Path.Combine(Path, StateFile);
        PrivateFiles.Write(path + ".new", text);
        File.Move(path + ".new", path, overwrite: true);
        _written = text;
    }

    /// <summary>Releases the lock and deletes the directory if it is temporary.</summary>
    public void Dispose()
    {
        _lockFile?.Dispose();
        _lockFile = null;
        if (!IsPersistent)
        {
            TemporaryRoot.Remove(Path);
        }
    }

    /// <summary>Adds a .gitignore file to a persistent directory, because the configuration files of the nodes contain passwords.</summary>
    private void WriteGitIgnore()
    {
        var path = System.IO.Path.Combine(Path, ".gitignore");
        if (IsPersistent && !File.Exists(path))
        {
            PrivateFiles.Write(path, "*\n");
        }
    }
}
