using System.Text;
using System.Text.Json;

namespace RaftNode.Telemetry.Metrics;

/// <summary>Represents the response of the <c>/health</c> endpoint.</summary>
/// <param name="Status"><c>ok</c> if the server is healthy. Otherwise, <c>loading</c>, <c>busy</c> or <c>unwritable</c>.</param>
/// <param name="Error">The reason why the server is unhealthy, or null if it is healthy.</param>
internal sealed record HealthReport(string Status, string? Error)
{
    public bool IsHealthy => Error is null;

    /// <summary>Creates the health report for a server.</summary>
    /// <param name="phase">The server's startup phase.</param>
    /// <param name="metrics">Recent metrics, or null if the server was too busy to collect them.</param>
    public static HealthReport Create(ServerPhase phase, ServerMetrics? metrics) => (phase, metrics) switch
    {
        (ServerPhase.Loading, _) => new HealthReport("loading", "the server is loading its data"),
        (_, null) =>
            new HealthReport("busy", "the event loop is not responding because of a long-running command or a slow disk"),
        (_, { WriteError: { } error }) => new HealthReport("unwritable", error),
        _ => new HealthReport("ok", Error: null),
    };

    /// <summary>Serializes the report as JSON, such as <c>{"status":"ok","version":"0.1.0"}</c>.</summary>
    public string ToJson()
    {
        using var buffer = new MemoryStream();
        using (var json = new Utf8JsonWriter(buffer))
        {
            json.WriteStartObject();
            json.WriteString("status"u8, Status);
            if (Error is not null)
            {
                json.WriteString("problem"u8, Error);
            }

            json.WriteString("version"u8, ServerVersion.Current);
            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.GetBuffer(), 0, (int)buffer.Length);
    }
}
