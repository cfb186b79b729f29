using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Defines the log messages for connections between Raft nodes (event IDs 350 to 399).</summary>
internal static partial class TransportLog
{
    [LoggerMessage(350, LogLevel.Information, "Connected to node {Member} at {Address} ({Direction})")]
    public static partial void MemberConnected(this ILogger log, ulong member, string address, string direction);

    [LoggerMessage(351, LogLevel.Information, "Connection with {Name} closed: {Problem}")]
    public static partial void MemberDisconnected(this ILogger log, string name, string problem);

    [LoggerMessage(352, LogLevel.Information, "Failed to connect to node {Member} at {Address}: {Problem}")]
    public static partial void MemberNotReached(this ILogger log, ulong member, string address, string problem);

    [LoggerMessage(353, LogLevel.Warning, "Rejected the connection with {Name} at {Address} ({Reason}): {Text}")]
    public static partial void PeerRefused(this ILogger log, string name, string address, string reason, string text);

    [LoggerMessage(354, LogLevel.Warning, "The connection was rejected by {Name} at {Address} ({Reason}): {Text}")]
    public static partial void RefusedByPeer(this ILogger log, string name, string address, string reason, string text);

    [LoggerMessage(355, LogLevel.Warning, "Closed the connection with {Name} at {Address} because of a Raft protocol error: {Problem}")]
    public static partial void PeerProtocolBroken(this ILogger log, string name, string address, string problem);

    [LoggerMessage(
        356,
        LogLevel.Warning,
        "Failed to accept a Raft connection because the process is out of file descriptors or memory. Pausing the listener briefly")]
    public static partial void PeerAcceptFailed(this ILogger log);
}
