using System.Collections.Concurrent;
using System.Net;

namespace TestServers;

/// <summary>A minimal OTLP collector that stands in for the Aspire dashboard and records the spans that it receives.</summary>
public sealed class OtlpReceiver : IAsyncDisposable
{
    private readonly HttpListener _listener = new();
    private readonly ConcurrentQueue<ReceivedSpan> _spans = new();
    private readonly int _port = FreePorts.Next();
    private readonly Task _serving;

    /// <summary>Starts listening on a free loopback port.</summary>
    public OtlpReceiver()
    {
        _listener.Prefixes.Add($"http://127.0.0.1:{_port}/");
        _listener.Start();
        _serving = ServeAsync();
    }

    /// <summary>Gets the spans received so far.</summary>
    public IReadOnlyCollection<ReceivedSpan> Spans => _spans;

    /// <summary>Returns the environment variables that make a process export its spans to this receiver with a short batch delay.</summary>
    /// <param name="service">The service name for the process.</param>
    public IReadOnlyDictionary<string, string> EnvironmentFor(string service) => new Dictionary<string, string>
    {
        ["OTEL_EXPORTER_OTLP_ENDPOINT"] = $"http://127.0.0.1:{_port}",
        ["OTEL_EXPORTER_OTLP_PROTOCOL"] = "http/protobuf",
        ["OTEL_SERVICE_NAME"] = service,
        ["OTEL_BSP_SCHEDULE_DELAY"] = "100",
    };

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _listener.Stop();
        await _serving;
        _listener.Close();
    }

    private async Task ServeAsync()
    {
        try
        {
            while (true)
            {
                var call = await _listener.GetContextAsync();
                using var body = new MemoryStream();
                await call.Request.InputStream.CopyToAsync(body);
                if (call.Request.Url!.AbsolutePath == "/v1/traces")
                {
                    ParseSpans(body.ToArray());
                }

                call.Response.Close();
            }
        }
        catch (Exception exception) when (exception is HttpListenerException or ObjectDisposedException)
        {
            // The listener was stopped because the test has finished.
        }
    }

    /// <summary>Parses an OTLP trace export request. The field numbers come from opentelemetry/proto/trace/v1/trace.proto.</summary>
    private void ParseSpans(ReadOnlyMemory<byte> request)
    {
        foreach (var resourceSpans in ProtobufMessage.Read(request).Messages(1))
        {
            var attributes = resourceSpans.Messages(1).SelectMany(resource => resource.Messages(1));
            var service = attributes.First(attribute => attribute.Text(1) == "service.name").Messages(2).First().Text(1);
            foreach (var span in resourceSpans.Messages(2).SelectMany(scope => scope.Messages(2)))
            {
                _spans.Enqueue(new ReceivedSpan(service, span.Text(5), span.Hexadecimal(1), span.Hexadecimal(2), span.Hexadecimal(4)));
            }
        }
    }
}

/// <summary>Represents a span received over OTLP.</summary>
/// <param name="Service">The name of the service that exported the span.</param>
/// <param name="Name">The span name.</param>
/// <param name="TraceId">The trace ID.</param>
/// <param name="Id">The span ID.</param>
/// <param name="ParentId">The parent span ID, or an empty string for a root span.</param>
public sealed record ReceivedSpan(string Service, string Name, string TraceId, string Id, string ParentId);
