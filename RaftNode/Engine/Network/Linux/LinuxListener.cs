using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace RaftNode.Network.Linux;

/// <summary>Accepts incoming TCP or Unix domain socket connections using Linux system calls.</summary>
[SupportedOSPlatform("linux")]
internal sealed unsafe class LinuxListener(Socket listener, string? path) : IListener
{
    public int Descriptor => (int)listener.Handle;

    public AcceptResult TryAccept(out INetworkSocket? socket)
    {
        socket = null;
        var descriptor = LinuxCalls.Accept(Descriptor, address: null, length: null, LinuxCalls.NonBlocking | LinuxCalls.CloseOnExec);
        if (descriptor < 0)
        {
            // A client that disconnected before it was accepted shouldn't cause the server to pause accepting.
            return Marshal.GetLastPInvokeError() is LinuxCalls.TryAgain or LinuxCalls.Interrupted or LinuxCalls.ConnectionAborted
                ? AcceptResult.NonePending
                : AcceptResult.Exhausted;
        }

        var accepted = new LinuxSocket(descriptor, path);
        if (path is null)
        {
            accepted.NoDelay();
        }

        socket = accepted;
        return AcceptResult.Accepted;
    }

    public void Dispose()
    {
        // Shut the socket down explicitly. A child process that is being spawned has a copy of the descriptor and would keep the port in
        // use.
        if (!listener.SafeHandle.IsClosed)
        {
            _ = LinuxCalls.Shutdown(Descriptor, (int)SocketShutdown.Both);
        }

        listener.Dispose();
    }
}
