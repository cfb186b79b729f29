using System.Net;
using System.Net.Sockets;

namespace RedisTopologies.Hosting.Planning.LocalMachine;

/// <summary>Allocates free ports for nodes.</summary>
/// <remarks>
/// The orchestrator's port allocation isn't used for three reasons: a container's host port and target port must be equal, persistent data
/// needs the same ports on every run, and concurrent AppHosts can pick the same ports.
/// </remarks>
internal static class FreePorts
{
    private static readonly Lock Gate = new();
    private static readonly Queue<int> Available = [];
    private static readonly HashSet<int> Reserved = [];

    /// <summary>Allocates free ports. A port isn't allocated twice in this process, or to two running AppHosts of the same user.</summary>
    /// <exception cref="DistributedApplicationException">Not enough ports are available.</exception>
    public static IReadOnlyList<int> Take(int count)
    {
        lock (Gate)
        {
            var ports = new List<int>(count);
            while (ports.Count < count)
            {
                if (Available.Count == 0)
                {
                    foreach (var next in PortBlocks.ForCurrentUser.Take())
                    {
                        Available.Enqueue(next);
                    }
                }

                var port = Available.Dequeue();
                if (!Reserved.Contains(port) && IsFree(port))
                {
                    ports.Add(port);
                }
            }

            return ports;
        }
    }

    /// <summary>
    /// Tries to reserve a specific port, which must be the first port of a block. Returns false if another process, topology or AppHost is
    /// using it.
    /// </summary>
    public static bool TryTake(int port)
    {
        lock (Gate)
        {
            return IsFree(port) && PortBlocks.ForCurrentUser.TryReserve(port);
        }
    }

    /// <summary>
    /// Excludes the given ports from allocation in this process, and tries to lock their blocks so that other AppHosts don't allocate them.
    /// </summary>
    public static void Reserve(IEnumerable<int> ports)
    {
        lock (Gate)
        {
            foreach (var port in ports)
            {
                Reserved.Add(port);
                PortBlocks.ForCurrentUser.Reserve(port);
            }
        }
    }

    /// <summary>Determines whether a port is currently free.</summary>
    /// <remarks>
    /// <para>The test socket binds but doesn't listen. A child process that is starting briefly inherits this process's sockets, and a
    /// listening socket would keep the port busy after this method returns.</para>
    /// <para>Both the wildcard and loopback addresses are tested because Windows and macOS allow binding one while the other is in
    /// use.</para>
    /// </remarks>
    public static bool IsFree(int port) => CanBind(IPAddress.Any, port) && CanBind(IPAddress.Loopback, port);

    private static bool CanBind(IPAddress address, int port)
    {
        try
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(address, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
