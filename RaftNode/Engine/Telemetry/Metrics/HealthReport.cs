using System.Text;
using System.Text.Json;

namespace RaftNode.Telemetry.Metrics;

/// <summary>Represents the response of the <c>/health</c> endpoint.</summary>
/// <param name="Status"><c>ok</c> if the server is healthy. Otherwise, <c>loading</c>, <c>busy</c> or <c>unwritable</c>.</param>
/// <param name="Problem">The reason why the server is unhealthy, or null if it is healthy.</param>
internal sealed record HealthReport(string Status, string? Problem)
{
    public bool IsHealthy => Problem is null;

    /// <summary>Creates the health report for a server.</summary>
    /// <param name="phase">The server's startup phase.</param>
    /// <param name="metrics">Recent metrics, or null if the server was too busy to collect them.</param>
    public static HealthReport Of(ServerPhase phase, ServerMetrics? metrics) => (phase, metrics) switch
    {
        (ServerPhase.Loading, _) => new HealthReport("loading", "the server is loading its data"),
        (_, null) =>
            new HealthReport("busy", "the event loop is not responding because of a long-running command or a slow disk"),
        (_, { WriteProblem: { } problem }) => new HealthReport("unwritable", problem),
        _ => new HealthReport("ok", Problem: null),
    };

    /// <summary>Serializes the report as JSON, such as <c>{"status":"ok","version":"0.1.0"}</c>.</summary>
    public string ToJson()
    {
        using var buffer = new MemoryStream();
        using (var json = new Utf8JsonWriter(buffer))
        {
            json.WriteStartObject();
            json.WriteString("status"u8, Status);
            if (Problem is not null)
            {
                json.WriteString("problem"u8, Problem);
            }

            json.WriteString("version"u8, ServerVersion.Own);
            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.GetBuffer(), 0, (int)buffer.Length);
    }
}
