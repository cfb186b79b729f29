using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace RaftNode.Network.Linux;

/// <summary>Represents a connection that is accessed directly through its Linux file descriptor.</summary>
/// <param name="descriptor">The file descriptor, which is closed when this instance is disposed.</param>
/// <param name="path">The path of the Unix domain socket, or <see langword="null"/> for TCP.</param>
[SupportedOSPlatform("linux")]
internal sealed unsafe class LinuxSocket(int descriptor, string? path) : INetworkSocket
{
    public int Descriptor { get; private set; } = descriptor;

    public bool IsUnix => path is not null;

    public bool IsLoopback => IsUnix || SocketName.IsLoopback(Descriptor);

    public string RemoteAddress => SocketName.GetRemote(Descriptor, path);

    public string LocalAddress => SocketName.GetLocal(Descriptor, path);

    public int Receive(Span<byte> target)
    {
        fixed (byte* bytes = target)
        {
            var count = LinuxCalls.Receive(Descriptor, bytes, (nuint)target.Length, 0);
            return count >= 0 ? (int)count : IsTransient() ? -1 : 0;
        }
    }

    public int Send(ReadOnlySpan<byte> bytes)
    {
        fixed (byte* first = bytes)
        {
            var count = LinuxCalls.Send(Descriptor, first, (nuint)bytes.Length, LinuxCalls.NoSignal);
            return count >= 0 ? (int)count : IsTransient() ? 0 : -1;
        }
    }

    /// <summary>Disables Nagle's algorithm so that small replies are sent immediately.</summary>
    public void NoDelay() => Set(LinuxCalls.LevelTcp, LinuxCalls.OptionNoDelay, 1);

    /// <summary>
    /// Sets SO_REUSEADDR so that a server can still listen on this connection's local port. The ephemeral port may be the configured port
    /// of a node that is about to start.
    /// </summary>
    public void AllowAddressReuse() => Set(LinuxCalls.LevelSocket, LinuxCalls.OptionReuseAddress, 1);

    public void KeepAlive(int seconds)
    {
        Set(LinuxCalls.LevelSocket, LinuxCalls.OptionKeepAlive, 1);
        Set(LinuxCalls.LevelTcp, LinuxCalls.OptionKeepAliveIdle, seconds);
        Set(LinuxCalls.LevelTcp, LinuxCalls.OptionKeepAliveInterval, Math.Max(1, seconds / INetworkSocket.KeepAliveProbes));
        Set(LinuxCalls.LevelTcp, LinuxCalls.OptionKeepAliveCount, INetworkSocket.KeepAliveProbes);
    }

    public void LimitUnsent(int bytes) => Set(LinuxCalls.LevelTcp, LinuxCalls.OptionUnsentLimit, bytes);

    public ConnectError? GetConnectError()
    {
        var error = 0;
        var length = sizeof(int);
        _ = LinuxCalls.GetOption(Descriptor, LinuxCalls.LevelSocket, LinuxCalls.OptionError, &error, &length);
        return error == 0 ? null : new ConnectError(Marshal.GetPInvokeErrorMessage(error), error == LinuxCalls.ConnectionRefused);
    }

    public void Dispose()
    {
        _ = LinuxCalls.Close(Descriptor);

        // Invalidate the descriptor, because the kernel will reuse its number for the next file that is opened.
        Descriptor = -1;
    }

    private static bool IsTransient() => Marshal.GetLastPInvokeError() is LinuxCalls.TryAgain or LinuxCalls.Interrupted;

    /// <summary>Sets a socket option. Errors are ignored, because the connection works without the option.</summary>
    private void Set(int level, int option, int value) => _ = LinuxCalls.SetOption(Descriptor, level, option, &value, sizeof(int));
}
