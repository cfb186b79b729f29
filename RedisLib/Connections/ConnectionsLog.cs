using Microsoft.Extensions.Logging;

namespace RedisLib.Connections;

/// <summary>Defines the log messages for node connections (event IDs 100 to 199).</summary>
internal static partial class ConnectionsLog
{
    /// <summary>
    /// The number of consecutive failed attempts after which a connection failure is no longer considered transient. With backoff, this is
    /// about two seconds after the first attempt.
    /// </summary>
    private const int PersistentFailureThreshold = 8;

    /// <summary>Returns the log level for a failed connection attempt.</summary>
    /// <remarks>
    /// The first few failures aren't warnings, because they are normal while a server starts. Persistent failures are logged as warnings at
    /// exponentially increasing intervals. An authentication failure is a warning immediately, because retrying won't fix it.
    /// </remarks>
    /// <param name="attempt">The number of consecutive failed attempts, at least 1.</param>
    /// <param name="isNewReason">Whether the reason differs from that of the previous failure.</param>
    /// <param name="isAuthFailure">Whether the server rejected the credentials.</param>
    public static LogLevel GetLevel(int attempt, bool isNewReason, bool isAuthFailure) =>
        isNewReason && isAuthFailure ? LogLevel.Warning
        : attempt >= PersistentFailureThreshold && int.IsPow2(attempt) ? LogLevel.Warning
        : isNewReason ? LogLevel.Information
        : LogLevel.Debug;

    [LoggerMessage(100, LogLevel.Information, "{Topology}: connected to {Node}, RESP{Protocol}")]
    public static partial void Connected(this ILogger logger, string? topology, RedisEndpoint node, int protocol);

    [LoggerMessage(EventId = 101, Message = "{Topology}: disconnected from {Node}: {Reason}")]
    public static partial void Disconnected(this ILogger logger, LogLevel level, string? topology, RedisEndpoint node, string reason);

    [LoggerMessage(EventId = 102, Message = "{Topology}: failed to connect to {Node} (attempt {Attempt}): {Reason}")]
    public static partial void ConnectFailed(
        this ILogger logger, LogLevel level, string? topology, RedisEndpoint node, string reason, int attempt);

    [LoggerMessage(103, LogLevel.Debug, "{Topology}: a continuation blocked the reader thread for {Node}, so a new thread took over")]
    public static partial void ReadingTakenOver(this ILogger logger, string? topology, RedisEndpoint node);

    [LoggerMessage(104, LogLevel.Error, "{Topology}: a push message or state change handler for {Node} threw an exception")]
    public static partial void HandlerFailed(this ILogger logger, string? topology, RedisEndpoint node, Exception exception);

    [LoggerMessage(105, LogLevel.Information, "{Topology}: {Node} does not allow this user to run {Command}: {Consequence}")]
    public static partial void CommandWithheld(
        this ILogger logger, string? topology, RedisEndpoint node, string command, string consequence);
}
