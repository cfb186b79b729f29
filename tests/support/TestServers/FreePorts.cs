using System.Net;
using System.Net.Sockets;
using RedisTopologies.Hosting.Planning.Files;

namespace TestServers;

/// <summary>Allocates free ports on the loopback address.</summary>
/// <remarks>
/// Test projects and AppHosts run concurrently, and a killed server must be able to reuse its port. Ports are therefore taken from blocks
/// that this process reserves with the same lock files as the hosting package (<c>Hosting/Planning/LocalMachine/PortBlocks.cs</c>).
/// </remarks>
public static class FreePorts
{
    // Keep all ports, including cluster bus ports, below the ephemeral range (32768 and up) so that outgoing connections can't take them.
    private const int First = 10_000;
    private const int BusOffset = 10_000;
    private const int BlockSize = 100;

    private static readonly Lock Gate = new();
    private static readonly List<FileStream> Held = [];
    private static readonly IEnumerator<int> Ports = Enumerable.Range(0, BusOffset / BlockSize)
        .Shuffle()
        .Select(block => First + (block * BlockSize))
        .Where(first => TryHold(first) && TryHold(first + BusOffset))
        .SelectMany(first => Enumerable.Range(first, BlockSize))
        .Where(port => IsFree(port) && IsFree(port + BusOffset))
        .GetEnumerator();

    /// <summary>Returns a free port that hasn't been returned before. The matching cluster bus port, 10,000 higher, is also free.</summary>
    public static int Next()
    {
        lock (Gate)
        {
            return Ports.MoveNext() ? Ports.Current : throw new InvalidOperationException("No free port block. Stop other test runs.");
        }
    }

    private static bool TryHold(int first)
    {
        var directory = UserState.Find("ports");
        PrivateFiles.CreateDirectory(directory);
        if (LockFile.TryAcquire(Path.Combine(directory, $"{first}"), FileMode.OpenOrCreate) is not { } file)
        {
            return false;
        }

        Held.Add(file);
        return true;
    }

    private static bool IsFree(int port)
    {
        // Bind without listening. A child process that starts right now inherits the socket, and a listening socket would keep the port in
        // use.
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
