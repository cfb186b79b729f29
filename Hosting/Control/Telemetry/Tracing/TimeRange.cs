namespace RedisTopologies.Hosting.Control.Telemetry.Tracing;

/// <summary>Holds the earliest and the latest time at which an event can have occurred.</summary>
internal readonly record struct TimeRange(DateTimeOffset Earliest, DateTimeOffset Latest);
