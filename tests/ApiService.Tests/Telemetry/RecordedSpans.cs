using System.Collections.Concurrent;
using System.Diagnostics;
using OpenTelemetry;

namespace ApiService.Tests.Telemetry;

/// <summary>A span processor that records the spans that would be exported.</summary>
internal sealed class RecordedSpans : BaseProcessor<Activity>
{
    private readonly ConcurrentQueue<Activity> _spans = [];

    public IReadOnlyCollection<Activity> All => _spans;

    public override void OnEnd(Activity data)
    {
        // Exporters receive only sampled spans.
        if (data.Recorded)
        {
            _spans.Enqueue(data);
        }
    }
}
