namespace RedisTopologies.Hosting.Control.Telemetry.Tracing;

/// <summary>Holds the earliest and latest possible times of an event.</summary>
internal readonly record struct TimeRange(DateTimeOffset Earliest, DateTimeOffset Latest);
