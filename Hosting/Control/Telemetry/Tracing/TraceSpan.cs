namespace RedisTopologies.Hosting.Control.Telemetry.Tracing;

/// <summary>Describes a span that has already ended.</summary>
internal sealed record TraceSpan(string Name, DateTimeOffset Start, DateTimeOffset End)
{
    /// <summary>Gets the attributes. Those with a null value are omitted.</summary>
    public IReadOnlyDictionary<string, object?> Attributes { get; init; } = new Dictionary<string, object?>(StringComparer.Ordinal);

    /// <summary>Gets the description of the failure, or null if the operation succeeded.</summary>
    public string? Error { get; init; }
}
