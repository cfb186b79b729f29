using System.Collections.Concurrent;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace ApiService.Tests.Telemetry;

/// <summary>A metric exporter that records metrics in memory for tests to inspect.</summary>
internal sealed class RecordedMetrics : BaseExporter<Metric>
{
    /// <summary>Gets the bucket boundaries of each metric, keyed by name. The array is empty for metrics that aren't histograms.</summary>
    public ConcurrentDictionary<string, double[]> BoundsByName { get; } = new(StringComparer.Ordinal);

    /// <summary>Gets the HTTP routes that appear in the recorded metrics.</summary>
    public ConcurrentDictionary<string, bool> Routes { get; } = new(StringComparer.Ordinal);

    public override ExportResult Export(in Batch<Metric> batch)
    {
        foreach (var metric in batch)
        {
            BoundsByName[metric.Name] = metric.MetricType == MetricType.Histogram ? GetBounds(metric) : [];
            RecordRoutes(metric);
        }

        return ExportResult.Success;
    }

    private void RecordRoutes(Metric metric)
    {
        foreach (var point in metric.GetMetricPoints())
        {
            foreach (var (name, value) in point.Tags)
            {
                if (name == "http.route")
                {
                    Routes[$"{value}"] = true;
                }
            }
        }
    }

    private static double[] GetBounds(Metric metric)
    {
        foreach (var point in metric.GetMetricPoints())
        {
            var bounds = new List<double>();
            foreach (var bucket in point.GetHistogramBuckets())
            {
                bounds.Add(bucket.ExplicitBound);
            }

            return [.. bounds];
        }

        return [];
    }
}
