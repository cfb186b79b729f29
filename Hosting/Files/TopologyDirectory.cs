using System.Text.Json;
using RedisLib;

namespace RedisTopologies.Hosting.Files;

/// <summary>
/// The directory of a topology's files: <c>{topology}/{node}/</c> holds a process's configuration and data,
/// <c>{topology}/topology.json</c> what must be known before the nodes of kept data start again.
/// </summary>
/// <param name="root">The full path.</param>
/// <param name="topology">The name of the topology that has the directory for itself.</param>
/// <param name="isKept">Whether the directory outlives the AppHost.</param>
internal sealed class TopologyDirectory(string root, string topology, bool isKept) : IDisposable
{
    public const string ConfigurationFile = "redis.conf";
    public const string StateFile = "topology.json";

    /// <summary>
    /// The file that is locked while a temporary directory is in use. A sweep removes the directory when the lock is free.
    /// </summary>
    public const string TemporaryLockName = "lock";

    /// <summary>The lock of a kept directory, which is never removed, wherever the user has put it.</summary>
    public const string KeptLockName = "kept.lock";

    private readonly Lock _gate = new();
    private FileStream? _held;
    private string? _written;

    public string Path { get; } = root;

    /// <summary>Whether the directory outlives the AppHost.</summary>
    public bool IsKept { get; } = isKept;

    public string OfNode(string node) => System.IO.Path.Combine(Path, node);

    public string ConfigurationOf(string node) => System.IO.Path.Combine(OfNode(node), ConfigurationFile);

    /// <summary>
    /// Makes the directory and holds it until this is disposed of or the process ends. Two AppHosts on one directory would run
    /// two servers on one append-only file.
    /// </summary>
    /// <exception cref="DistributedApplicationException">The directory is in use, or can not be written.</exception>
    public void Hold()
    {
        lock (_gate)
        {
            if (_held is not null)
            {
                return;
            }

            var name = IsKept ? KeptLockName : TemporaryLockName;
            try
            {
                PrivateFiles.CreateDirectory(Path);
                _held = LockFile.TryHold(System.IO.Path.Combine(Path, name), FileMode.OpenOrCreate)
                    ?? throw new DistributedApplicationException(
                        $"Another AppHost or topology that runs now uses {Path}, or its file '{name}' can not be written: "
                        + $"end the other one, or give {topology} a directory of its own (DataDirectory).");
                KeepOutOfGit();
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                throw new DistributedApplicationException(
                    $"{Path} can not be written ({failure.Message}): give {topology} a directory that can (DataDirectory).", failure);
            }
        }
    }

    /// <summary>Writes a node's configuration, readable for the user alone.</summary>
    public async Task WriteConfigurationAsync(string node, string text, CancellationToken cancellationToken)
    {
        PrivateFiles.CreateDirectory(OfNode(node));
        var path = ConfigurationOf(node);
        File.Delete(path);
        var writer = new StreamWriter(path, PrivateFiles.Options(FileMode.CreateNew, FileAccess.Write));
        await using (writer.ConfigureAwait(false))
        {
            await writer.WriteAsync(text.AsMemory(), cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The state that the last run left, or null in a new or a temporary directory.</summary>
    /// <param name="mode">The mode of the topology that is to use the directory.</param>
    /// <exception cref="DistributedApplicationException">The file is invalid, or another topology's data is here.</exception>
    public KeptState? ReadState(RedisMode mode)
    {
        var path = System.IO.Path.Combine(Path, StateFile);
        if (!IsKept || !File.Exists(path))
        {
            return null;
        }

        try
        {
            var state = KeptState.Parse(File.ReadAllText(path));
            return state.Topology == topology && state.Mode == mode ? state : throw new DistributedApplicationException(
                $"{Path} has the data of '{state.Topology}' ({state.Mode}): "
                + $"give {topology} ({mode}) a directory of its own (DataDirectory).");
        }
        catch (JsonException damage)
        {
            // Deleting it wipes no data, but loses the record of which nodes hold copies of the same data.
            throw new DistributedApplicationException(
                $"{path} is damaged ({damage.Message}): restore it. Without it no data is lost, but the nodes get new ports, "
                + "and REPLICAOF must tell all data nodes but one which to copy.",
                damage);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new DistributedApplicationException($"{path} can not be read: {failure.Message}", failure);
        }
    }

    /// <summary>
    /// Keeps the state for the next run, where it is new; in one step, so that a crash leaves the old state or the new one.
    /// </summary>
    /// <exception cref="IOException">The state file can not be written.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission to write the state file is denied.</exception>
    public void WriteState(KeptState state)
    {
        var text = state.ToJson();
        if (!IsKept || text == _written)
        {
            return;
        }

        PrivateFiles.CreateDirectory(Path);
        var path = System.IO.Path.Combine(Path, StateFile);
        PrivateFiles.Write(path + ".new", text);
        File.Move(path + ".new", path, overwrite: true);
        _written = text;
    }

    /// <summary>Lets go of the directory, and removes it where the data is not kept.</summary>
    public void Dispose()
    {
        _held?.Dispose();
        _held = null;
        if (!IsKept)
        {
            TemporaryRoot.Remove(Path);
        }
    }

    /// <summary>The configuration files of the nodes hold passwords.</summary>
    private void KeepOutOfGit()
    {
        var path = System.IO.Path.Combine(Path, ".gitignore");
        if (IsKept && !File.Exists(path))
        {
            PrivateFiles.Write(path, "*\n");
        }
    }
}
