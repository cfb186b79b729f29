using System.Net;
using System.Net.Sockets;
using RaftNode.Network.Linux;
using RaftNode.Network.Portable;

namespace RaftNode.Network;

/// <summary>Creates the sockets and pollers used by the event loop.</summary>
internal interface INetwork
{
    /// <summary>Gets the fastest implementation available on the current platform.</summary>
    static INetwork Default => Platform.UsesLinuxCalls ? new LinuxNetwork() : new PortableNetwork();

    IPoller CreatePoller();

    /// <summary>Creates a listener that takes ownership of a listening socket.</summary>
    /// <param name="socket">The listening socket.</param>
    /// <param name="path">The path of the Unix domain socket, or <see langword="null"/> for TCP.</param>
    IListener CreateListener(Socket socket, string? path);

    /// <summary>
    /// Starts a non-blocking connect. The socket becomes writable when the attempt completes, and
    /// <see cref="INetworkSocket.GetConnectError"/> then reports any error.
    /// </summary>
    /// <param name="endpoint">The address and port to connect to.</param>
    /// <exception cref="IOException">
    /// The attempt failed immediately, for example because there is no route to the address or no file descriptor is available.
    /// </exception>
    INetworkSocket BeginConnect(IPEndPoint endpoint);
}
