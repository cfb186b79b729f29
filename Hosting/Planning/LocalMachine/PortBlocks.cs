using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Planning.LocalMachine;

/// <summary>Divides a port range into blocks so that concurrently running AppHosts never choose the same port.</summary>
/// <remarks>
/// A process reserves a block by locking a file, and the operating system releases the lock when the process exits. Lock files are never
/// deleted, because deleting and recreating one could let two processes reserve the same block.
/// </remarks>
/// <param name="directory">The directory of the lock files, which is shared by all cooperating processes.</param>
internal sealed class PortBlocks(string directory) : IDisposable
{
    /// <summary>
    /// The first port of the range. Aspire allocates from the same range, which is below the ephemeral port range of Linux.
    /// </summary>
    public const int MinPort = 10_000;

    /// <summary>
    /// The number of ports in a block. One block is enough for a 50-node cluster, or for all topologies of a typical AppHost.
    /// </summary>
    public const int Size = 100;

    /// <summary>The number of blocks that fit below port 32768, which is also the maximum number of lock files.</summary>
    public const int Count = 227;

    private readonly List<FileStream> _lockFiles = [];
    private int _next = Random.Shared.Next(Count);

    /// <summary>Gets the instance that coordinates ports between the processes of the current user.</summary>
    public static PortBlocks ForCurrentUser { get; } = new(UserState.Find("ports"));

    /// <summary>Reserves a free block and returns its ports.</summary>
    /// <exception cref="DistributedApplicationException">All blocks are reserved.</exception>
    public IEnumerable<int> Take()
    {
        for (var tried = 0; tried < Count; tried++)
        {
            _next = (_next + 1) % Count;
            var first = MinPort + (_next * Size);
            if (TryReserve(first))
            {
                return Enumerable.Range(first, Size);
            }
        }

        throw new DistributedApplicationException(
            $"All ports from {MinPort} to {MinPort + (Count * Size) - 1} are reserved by running AppHosts, or the lock files in "
            + $"{directory} aren't writable. Stop some AppHosts, or assign fixed ports with WithPorts.");
    }

    /// <summary>Reserves the block that contains a port, unless the block is already reserved.</summary>
    public void Reserve(int port)
    {
        if (port is >= MinPort and < MinPort + (Count * Size))
        {
            TryReserve(port - (port % Size));
        }
    }

    public void Dispose() => _lockFiles.ForEach(file => file.Dispose());

    /// <summary>Tries to reserve the block that starts at the given port. Returns false if the block is already reserved.</summary>
    public bool TryReserve(int first)
    {
        PrivateFiles.CreateDirectory(directory);
        var file = LockFile.TryAcquire(Path.Combine(directory, $"{first}"), FileMode.OpenOrCreate);
        if (file is not null)
        {
            _lockFiles.Add(file);
        }

        return file is not null;
    }
}
