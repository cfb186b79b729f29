using System.Diagnostics;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Instrumentation;

/// <summary>
/// The attributes of a command's span, by OpenTelemetry's conventions for databases. Keys and values never appear in them.
/// </summary>
internal static class SpanAttributes
{
    /// <summary>Whether the command was slow by <c>slowlog-log-slower-than</c>.</summary>
    public const string IsSlow = "raftnode.slow";

    /// <summary>Names a span after a command, and says whose it was.</summary>
    /// <param name="span">The span.</param>
    /// <param name="command">The name of the command in the table: <c>get</c>, <c>config|set</c>.</param>
    /// <param name="session">The client.</param>
    public static void Describe(Activity span, string command, Session session)
    {
        span.DisplayName = NameOf(command);
        span.SetTag("db.system.name", "redis");
        span.SetTag("db.operation.name", span.DisplayName);
        span.SetTag("db.namespace", $"{session.Database}");
        span.SetTag("client.address", session.Socket.RemoteAddress);
        span.SetTag("raftnode.client.id", session.Id);
    }

    /// <summary><c>GET</c>, <c>CONFIG SET</c></summary>
    public static string NameOf(string command) => command.ToUpperInvariant().Replace('|', ' ');
}
