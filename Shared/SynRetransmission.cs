using System.Net;
using System.Net.Sockets;

namespace RedisTopologies.Shared;

/// <summary>
/// Makes a connection to a closed loopback port fail immediately on Windows, as it does on other systems. By default, Windows responds to a
/// refusal by retransmitting the SYN segment, and reports the error only after about two seconds.
/// </summary>
/// <remarks>Connections to other addresses keep their retransmissions, because a network can drop the segment.</remarks>
internal static class SynRetransmission
{
    /// <summary>The <c>SIO_TCP_INITIAL_RTO</c> control code from mstcpip.h, which is <c>_WSAIOW(IOC_VENDOR, 17)</c>.</summary>
    private const int InitialRtoControlCode = unchecked((int)0x98000011);

    /// <summary>The value of each byte of <c>TCP_INITIAL_RTO_UNSPECIFIED_RTT</c>, which keeps the system's round-trip estimate.</summary>
    private const byte UnspecifiedRtt = 0xFF;

    /// <summary>The <c>TCP_INITIAL_RTO_NO_SYN_RETRANSMISSIONS</c> value. Zero would select the system's default.</summary>
    private const byte NoRetransmissions = 0xFE;

    /// <summary>The build number of Windows 10 version 1709, the first that supports <see cref="NoRetransmissions"/>.</summary>
    private const int FirstSupportedBuild = 16299;

    /// <summary>Turns off SYN retransmission if the socket is about to connect to a loopback address on Windows.</summary>
    /// <param name="socket">A TCP socket that hasn't started to connect.</param>
    /// <param name="address">The address that the socket will connect to.</param>
    public static void DisableForLoopback(Socket socket, IPAddress address)
    {
        if (OperatingSystem.IsWindowsVersionAtLeast(10, 0, FirstSupportedBuild) && IPAddress.IsLoopback(address))
        {
            _ = TryDisable(socket);
        }
    }

    /// <summary>Turns off SYN retransmission if the socket is about to connect to a loopback host on Windows.</summary>
    /// <param name="socket">A TCP socket that hasn't started to connect.</param>
    /// <param name="host">An IP address or a host name. Names aren't resolved, so only <c>localhost</c> counts as loopback.</param>
    public static void DisableForLoopback(Socket socket, string host)
    {
        if (string.Equals(host, "localhost", StringComparison.OrdinalIgnoreCase))
        {
            DisableForLoopback(socket, IPAddress.Loopback);
        }
        else if (IPAddress.TryParse(host, out var address))
        {
            DisableForLoopback(socket, address);
        }
    }

    /// <summary>Sends the control code, and returns whether the system accepted it. The socket remains usable either way.</summary>
    internal static bool TryDisable(Socket socket)
    {
        try
        {
            // TCP_INITIAL_RTO_PARAMETERS consists of a 16-bit round-trip time, an 8-bit retransmission count and one byte of padding.
            _ = socket.IOControl(InitialRtoControlCode, [UnspecifiedRtt, UnspecifiedRtt, NoRetransmissions, 0], optionOutValue: null);
            return true;
        }
        catch (Exception exception) when (exception is SocketException or PlatformNotSupportedException)
        {
            return false;
        }
    }
}
