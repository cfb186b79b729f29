using System.Net.Sockets;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Measures the silence of one of a server's two connections, and closes it on request.</summary>
/// <remarks>Time is counted in ticks, so that a paused or starved process doesn't mistake its own delay for the server's.</remarks>
internal sealed class ConnectionMonitor(ConnectionType type)
{
    private int? _lastRead;

    /// <summary>Gets how long a command has been waiting without any bytes arriving.</summary>
    public TimeSpan SilentFor { get; private set; }

    /// <summary>Returns whether bytes have arrived within a period, even if the client hasn't read them yet.</summary>
    public bool HasReceived(IServer server, TimeSpan period) => ClientInternals.GetBridge(server, type) is { } bridge
        && (Environment.TickCount - bridge.LastRead < period.TotalMilliseconds || HasUnreadBytes(bridge.Socket));

    public void Advance(IServer server, bool isWaiting)
    {
        var bridge = ClientInternals.GetBridge(server, type);
        var (previous, isUnread) = (_lastRead, HasUnreadBytes(bridge?.Socket));
        _lastRead = bridge?.LastRead;
        SilentFor = isWaiting && !isUnread && _lastRead == previous ? SilentFor + Schedule.Tick : TimeSpan.Zero;
    }

    /// <summary>Closes the socket. The client fails the commands that it has sent, and then connects again.</summary>
    public void Close(IServer server)
    {
        ClientInternals.GetBridge(server, type)?.Socket?.Close();
        SilentFor = TimeSpan.Zero;
    }

    private static bool HasUnreadBytes(Socket? socket)
    {
        try
        {
            return socket?.Available > 0;
        }
        catch (Exception exception) when (exception is ObjectDisposedException or SocketException)
        {
            return false;
        }
    }
}
