using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Defines the log messages for connections between Raft nodes (event IDs 350 to 399).</summary>
internal static partial class TransportLog
{
    [LoggerMessage(350, LogLevel.Information, "Connected with member {Member} at {Address}, {Direction}")]
    public static partial void MemberConnected(this ILogger log, ulong member, string address, string direction);

    [LoggerMessage(351, LogLevel.Information, "The connection with {Name} is closed: {Problem}")]
    public static partial void MemberDisconnected(this ILogger log, string name, string problem);

    [LoggerMessage(352, LogLevel.Information, "No connection with member {Member} at {Address}: {Problem}")]
    public static partial void MemberNotReached(this ILogger log, ulong member, string address, string problem);

    [LoggerMessage(353, LogLevel.Warning, "A connection with {Name} at {Address} is refused ({Reason}): {Text}")]
    public static partial void PeerRefused(this ILogger log, string name, string address, string reason, string text);

    [LoggerMessage(354, LogLevel.Warning, "{Name} at {Address} refuses the connection ({Reason}): {Text}")]
    public static partial void RefusedByPeer(this ILogger log, string name, string address, string reason, string text);

    [LoggerMessage(
        355,
        LogLevel.Warning,
        "A connection with {Name} at {Address} is closed, since its data breaks the members' protocol: {Problem}")]
    public static partial void PeerProtocolBroken(this ILogger log, string name, string address, string problem);

    [LoggerMessage(
        356, LogLevel.Warning, "The listener for other members rests: accepting a connection failed, for want of descriptors or memory")]
    public static partial void PeerAcceptFailed(this ILogger log);
}
