using System.Net;
using System.Net.Sockets;
using RedisTopologies.Hosting.Files;

namespace TestServers;

/// <summary>Free ports of the loopback address.</summary>
/// <remarks>
/// Test projects and AppHosts run at the same time, and a killed server needs its port again. So the ports come from blocks that this
/// process holds by the lock files of the hosting package (<c>Hosting/Runtime/PortBlocks.cs</c>).
/// </remarks>
public static class FreePorts
{
    // Below the kernel's range for outgoing connections (32768 and up), cluster bus included, so that none of those takes it.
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

    /// <summary>A port that is free, as is the one 10,000 above it, which a cluster node uses as its bus. Never the same twice.</summary>
    public static int Next()
    {
        lock (Gate)
        {
            return Ports.MoveNext() ? Ports.Current : throw new InvalidOperationException("All blocks of ports are held: end other runs.");
        }
    }

    private static bool TryHold(int first)
    {
        var directory = UserState.Find("ports");
        PrivateFiles.CreateDirectory(directory);
        if (LockFile.TryHold(Path.Combine(directory, $"{first}"), FileMode.OpenOrCreate) is not { } file)
        {
            return false;
        }

        Held.Add(file);
        return true;
    }

    private static bool IsFree(int port)
    {
        // It does not listen: a server that is started at this moment inherits the socket, and with a listening one the port stays taken.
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
