using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace RaftNode.Network.Linux;

/// <summary>Implements networking with direct Linux system calls, bypassing the .NET socket layer.</summary>
[SupportedOSPlatform("linux")]
internal sealed unsafe class LinuxNetwork : INetwork
{
    public IPoller CreatePoller() => new EpollPoller();

    public IListener CreateListener(Socket socket, string? path) => new LinuxListener(socket, path);

    public INetworkSocket BeginConnect(IPEndPoint endpoint)
    {
        var descriptor = LinuxCalls.CreateSocket(
            SocketName.GetFamily(endpoint), LinuxCalls.StreamSocket | LinuxCalls.NonBlocking | LinuxCalls.CloseOnExec, protocol: 0);
        if (descriptor < 0)
        {
            throw new IOException(Marshal.GetLastPInvokeErrorMessage());
        }

        var socket = new LinuxSocket(descriptor, path: null);
        socket.NoDelay();
        socket.AllowAddressReuse();
        var address = endpoint.Serialize();
        fixed (byte* bytes = address.Buffer.Span)
        {
            if (LinuxCalls.Connect(descriptor, bytes, address.Size) < 0
                && Marshal.GetLastPInvokeError() is not (LinuxCalls.InProgress or LinuxCalls.Interrupted))
            {
                var error = Marshal.GetLastPInvokeErrorMessage();
                socket.Dispose();
                throw new IOException(error);
            }
        }

        return socket;
    }
}
