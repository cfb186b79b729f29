using System.Net;
using System.Net.Sockets;
using RaftNode.Network.Linux;
using RaftNode.Network.Portable;

namespace RaftNode.Network;

/// <summary>Gives the reactor its sockets, and the means to wait for them.</summary>
internal interface INetwork
{
    /// <summary>The fastest way that this system has.</summary>
    static INetwork OfThisSystem => Platform.UsesLinuxCalls ? new LinuxNetwork() : new PortableNetwork();

    IPoller CreatePoller();

    /// <summary>Takes over a socket that listens.</summary>
    /// <param name="socket">The socket.</param>
    /// <param name="path">The path of a Unix socket, or null.</param>
    IListener Accepting(Socket socket, string? path);

    /// <summary>
    /// Begins to connect. The socket is ready for writing once that is over, and <see cref="INetworkSocket.ConnectProblem"/> says how.
    /// </summary>
    /// <param name="endpoint">The address and the port.</param>
    /// <exception cref="IOException">The address has no route, or no descriptor is left.</exception>
    INetworkSocket Connecting(IPEndPoint endpoint);
}
