using System.Net;
using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Defines the general log messages for the server and its clients (event IDs 1 to 99).</summary>
internal static partial class ServerLog
{
    [LoggerMessage(
        1,
        LogLevel.Warning,
        "Failed to accept a connection because the process is out of file descriptors or memory. Pausing the listener briefly")]
    public static partial void AcceptFailed(this ILogger log);

    [LoggerMessage(2, LogLevel.Debug, "Rejected a connection from {Address} because the maxclients limit was reached")]
    public static partial void TooManyClients(this ILogger log, string address);

    [LoggerMessage(3, LogLevel.Warning, "Rejected a connection from {Address} because protected mode is enabled")]
    public static partial void RefusedByProtectedMode(this ILogger log, string address);

    [LoggerMessage(4, LogLevel.Debug, "Invalid request from client {Client}: {Problem}")]
    public static partial void MalformedRequest(this ILogger log, string problem, string client);

    [LoggerMessage(
        5, LogLevel.Warning, "Closing client {Client} because its query buffer ({Bytes} bytes) exceeds client-query-buffer-limit")]
    public static partial void QueryBufferExceeded(this ILogger log, string client, long bytes);

    [LoggerMessage(
        6, LogLevel.Warning, "Closing client {Client} because its output buffer ({Bytes} bytes) exceeds client-output-buffer-limit")]
    public static partial void OutputBufferExceeded(this ILogger log, string client, long bytes);

    [LoggerMessage(7, LogLevel.Debug, "Closing client {Client} because it exceeded the idle timeout")]
    public static partial void IdleClientClosed(this ILogger log, string client);

    [LoggerMessage(
        8,
        LogLevel.Warning,
        "Closing client {Client} because it sent {Word}, which is part of an HTTP request. This may be a cross-protocol scripting attack")]
    public static partial void HttpRefused(this ILogger log, string client, string word);

    [LoggerMessage(9, LogLevel.Warning, "Skipping the optional bind address {Address} because it is not available on this machine")]
    public static partial void AddressNotAvailable(this ILogger log, IPAddress address);

    [LoggerMessage(10, LogLevel.Warning, "{Origin}: ignoring {Setting}: {Reason}")]
    public static partial void SettingLeftOut(this ILogger log, string origin, string setting, string reason);

    [LoggerMessage(11, LogLevel.Error, "Failed to rewrite the configuration file {Path}: {Problem}")]
    public static partial void RewriteFailed(this ILogger log, string path, string problem);

    [LoggerMessage(
        12,
        LogLevel.Information,
        "RaftNode {Version} (Redis {RedisVersion}) is starting: "
        + "pid {ProcessId}, port {Port}, mode {Mode}, data in {Folder}, persistence {Persistence}")]
    public static partial void Starting(
        this ILogger log, string version, string redisVersion, int processId, int port, string mode, string folder, string persistence);

    [LoggerMessage(13, LogLevel.Information, "Ready to accept connections on port {Port}. Loaded {Keys} keys in {Seconds:F3} seconds")]
    public static partial void Ready(this ILogger log, int port, long keys, double seconds);

    [LoggerMessage(14, LogLevel.Critical, "The server is exiting because of a fatal error: {Problem}")]
    public static partial void Failed(this ILogger log, string problem);

    [LoggerMessage(15, LogLevel.Critical, "The server crashed because of an unhandled exception. This is a bug in RaftNode")]
    public static partial void Crashed(this ILogger log, Exception? problem);

    [LoggerMessage(16, LogLevel.Warning, "Received {Signal}")]
    public static partial void SignalReceived(this ILogger log, string signal);

    [LoggerMessage(17, LogLevel.Error, "CONFIG SET failed, and the previous value of {Setting} could not be restored: {Problem}")]
    public static partial void SettingNotSetBack(this ILogger log, string setting, string problem);

    [LoggerMessage(EventId = 18, Message = "Script log: {Text}")]
    public static partial void ScriptLogged(this ILogger log, LogLevel level, string text);

    [LoggerMessage(19, LogLevel.Warning, "Failed to load a function library. Its source code is kept: {Problem}")]
    public static partial void LibraryNotLoaded(this ILogger log, string problem);
}
