using System.Net;
using System.Net.Sockets;

namespace RaftNode.Network;

/// <summary>Creates listening sockets.</summary>
internal static class ListeningSocket
{
    /// <summary>Creates a socket that listens on a TCP endpoint.</summary>
    /// <param name="endpoint">The address and port to listen on.</param>
    /// <param name="backlog">The maximum length of the pending connections queue.</param>
    /// <exception cref="SocketException">The port is in use, or the address is not local.</exception>
    public static Socket CreateTcp(IPEndPoint endpoint, int backlog)
    {
        // .NET already allows binding to a recently used address. Setting ReuseAddress would also let other sockets share the port.
        return BindAndListen(new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp), endpoint, backlog);
    }

    /// <summary>Creates a socket that listens on a Unix domain socket path.</summary>
    /// <param name="path">The path of the socket file. An existing file is replaced.</param>
    /// <param name="mode">The permissions of the socket file, or <see langword="null"/> to use the process default.</param>
    /// <param name="backlog">The maximum length of the pending connections queue.</param>
    /// <exception cref="SocketException">The socket file can't be created.</exception>
    public static Socket CreateUnix(string path, UnixFileMode? mode, int backlog)
    {
        File.Delete(path);
        var socket = BindAndListen(
            new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified), new UnixDomainSocketEndPoint(path), backlog);
        if (mode is { } permissions && !OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, permissions);
        }

        return socket;
    }

    private static Socket BindAndListen(Socket socket, EndPoint endpoint, int backlog)
    {
        try
        {
            socket.Bind(endpoint);
            socket.Blocking = false;
            socket.Listen(backlog);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
