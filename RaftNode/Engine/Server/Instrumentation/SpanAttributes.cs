using System.Diagnostics;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Instrumentation;

/// <summary>
/// Sets the attributes of command spans according to the OpenTelemetry database conventions. Keys and values are never included.
/// </summary>
internal static class SpanAttributes
{
    /// <summary>
    /// The name of the attribute that indicates whether the command reached the <c>slowlog-log-slower-than</c> threshold.
    /// </summary>
    public const string IsSlow = "raftnode.slow";

    /// <summary>Sets the name of a span and adds attributes that identify the command and the client.</summary>
    /// <param name="span">The span.</param>
    /// <param name="command">The name in the command table, such as <c>get</c> or <c>config|set</c>.</param>
    /// <param name="session">The client that sent the command.</param>
    public static void Describe(Activity span, string command, Session session)
    {
        span.DisplayName = GetSpanName(command);
        span.SetTag("db.system.name", "redis");
        span.SetTag("db.operation.name", span.DisplayName);
        span.SetTag("db.namespace", $"{session.Database}");
        span.SetTag("client.address", session.Socket.RemoteAddress);
        span.SetTag("raftnode.client.id", session.Id);
    }

    /// <summary>Returns the span name for a command, such as <c>GET</c> or <c>CONFIG SET</c>.</summary>
    public static string GetSpanName(string command) => command.ToUpperInvariant().Replace('|', ' ');
}
