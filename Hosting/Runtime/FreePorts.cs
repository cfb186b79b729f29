using System.Net;
using System.Net.Sockets;

namespace RedisTopologies.Hosting.Runtime;

/// <summary>
/// Free ports for nodes. They are chosen here and not by the orchestrator: a container's inner and outer port must be equal,
/// kept data needs its addresses again, and the orchestrators of several AppHosts choose the same ports at the same time.
/// </summary>
internal static class FreePorts
{
    private static readonly Lock Gate = new();
    private static readonly Queue<int> Left = [];
    private static readonly HashSet<int> LeftOut = [];

    /// <summary>Takes free ports; none is given twice in the life of this process, nor to two processes at a time.</summary>
    /// <exception cref="DistributedApplicationException">There are not so many.</exception>
    public static IReadOnlyList<int> Take(int count)
    {
        lock (Gate)
        {
            var ports = new List<int>(count);
            while (ports.Count < count)
            {
                if (Left.Count == 0)
                {
                    foreach (var next in PortBlocks.OfThisUser.Take())
                    {
                        Left.Enqueue(next);
                    }
                }

                var port = Left.Dequeue();
                if (!LeftOut.Contains(port) && IsFree(port))
                {
                    ports.Add(port);
                }
            }

            return ports;
        }
    }

    /// <summary>Takes the first port of a block, unless a program, another topology or another AppHost has it.</summary>
    public static bool TryTake(int port)
    {
        lock (Gate)
        {
            return IsFree(port) && PortBlocks.OfThisUser.TryHold(port);
        }
    }

    /// <summary>Reserves the ports of kept data, against this process and other AppHosts, while this process lives.</summary>
    public static void LeaveOut(IEnumerable<int> ports)
    {
        lock (Gate)
        {
            foreach (var port in ports)
            {
                LeftOut.Add(port);
                PortBlocks.OfThisUser.Hold(port);
            }
        }
    }

    /// <summary>Whether the port has no listener at this moment.</summary>
    /// <remarks>
    /// This does not listen itself. A program that is being started just now has a copy of this process's sockets for a moment,
    /// and with a listening one the port would stay taken beyond the answer. Windows and macOS grant all addresses beside a
    /// listener on the loopback address, and the reverse, so both are tried.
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
