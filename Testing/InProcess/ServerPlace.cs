using System.Net;
using System.Net.Sockets;

namespace RedisTopologies.Testing.InProcess;

/// <summary>The temporary folder and the ports of a server, which it keeps through restarts.</summary>
internal sealed class ServerPlace : IDisposable
{
    private readonly List<Socket> _reserved = [];

    public string Folder { get; } = Directory.CreateTempSubdirectory("raftnode-").FullName;

    /// <summary>Has the system choose a free port of the loopback address.</summary>
    public int ReservePort()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _reserved.Add(socket);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)socket.LocalEndPoint!).Port;

        // Linux lets the server listen beside this socket, and chooses the port for no other socket while the server is stopped.
        // Other systems refuse the second socket. They choose ports in turn, so this one stays free for long.
        if (!OperatingSystem.IsLinux())
        {
            socket.Dispose();
        }

        return port;
    }

    public void Dispose()
    {
        _reserved.ForEach(socket => socket.Dispose());
        if (Directory.Exists(Folder))
        {
            Directory.Delete(Folder, recursive: true);
        }
    }
}
