using System.Globalization;
using System.Text;

namespace RaftNode.Telemetry.Metrics;

/// <summary>
/// Formats metrics in the Prometheus text exposition format. See https://prometheus.io/docs/instrumenting/exposition_formats/.
/// </summary>
internal sealed class PrometheusText
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    private readonly StringBuilder _text = new();

    public override string ToString() => _text.ToString();

    /// <summary>Adds a metric and all of its series. A metric that has no series is omitted.</summary>
    public void Add(Metric metric, ServerMetrics metrics)
    {
        if (metric is NumberMetric numbers)
        {
            Add(numbers, metrics);
        }
        else if (metric is DurationMetric durations)
        {
            Add(durations, metrics);
        }
    }

    /// <summary>Adds a metric that has a single value.</summary>
    public void Add(string name, MetricKind kind, string help, double value)
    {
        AddHeader(name, kind, help);
        AddLine(name, null, null, null, value);
    }

    private void Add(NumberMetric metric, ServerMetrics metrics)
    {
        var hasHeader = false;
        foreach (var (label, value) in metric.Read(metrics))
        {
            AddHeaderOnce(ref hasHeader, metric);
            AddLine(metric.PrometheusName, metric.Label, label, null, value);
        }
    }

    private void Add(DurationMetric metric, ServerMetrics metrics)
    {
        var name = metric.PrometheusName;
        var hasHeader = false;
        foreach (var (label, durations) in metric.Read(metrics))
        {
            AddHeaderOnce(ref hasHeader, metric);
            for (var i = 0; i < durations.CumulativeCounts.Count; i++)
            {
                AddLine($"{name}_bucket", metric.Label, label, FormatBound(DurationMetrics.Bounds[i]), durations.CumulativeCounts[i]);
            }

            AddLine($"{name}_bucket", metric.Label, label, "+Inf", durations.Count);
            AddLine($"{name}_sum", metric.Label, label, null, durations.Seconds);
            AddLine($"{name}_count", metric.Label, label, null, durations.Count);
        }
    }

    private void AddHeaderOnce(ref bool hasHeader, Metric metric)
    {
        if (!hasHeader)
        {
            AddHeader(metric.PrometheusName, metric.Kind, metric.Help);
            hasHeader = true;
        }
    }

    private void AddHeader(string name, MetricKind kind, string help)
    {
        var type = kind switch
        {
            MetricKind.Counter => "counter",
            MetricKind.Gauge => "gauge",
            _ => "histogram",
        };
        _text.Append("# HELP ").Append(name).Append(' ').Append(help).Append('\n');
        _text.Append("# TYPE ").Append(name).Append(' ').Append(type).Append('\n');
    }

    private void AddLine(string name, string? labelName, string? label, string? bound, double value)
    {
        _text.Append(name);
        if (label is not null || bound is not null)
        {
            _text.Append('{');
            AddLabel(labelName, label);
            _text.Append(label is not null && bound is not null ? "," : "");
            AddLabel("le", bound);
            _text.Append('}');
        }

        _text.Append(' ').Append(FormatValue(value)).Append('\n');
    }

    private void AddLabel(string? name, string? value)
    {
        if (value is not null)
        {
            _text.Append(name).Append("=\"").Append(Escape(value)).Append('"');
        }
    }

    private static string Escape(string value) =>
        value.Replace(@"\", @"\\").Replace("\"", "\\\"").Replace("\n", "\\n");

    /// <summary>Formats a bucket bound without an exponent, so that its label matches the same bound from other services.</summary>
    private static string FormatBound(double bound) => bound.ToString("0.##########", CultureInfo.InvariantCulture);

    private static string FormatValue(double value) => value.ToString("R", CultureInfo.InvariantCulture);
}
