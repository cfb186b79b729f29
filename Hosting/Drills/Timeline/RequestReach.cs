namespace RedisTopologies.Hosting.Drills.Timeline;

/// <summary>Specifies what a request does with Redis when nothing fails.</summary>
internal enum ReachKind
{
    Unmeasured,
    Fails,
    NeedsLogin,
    None,

    /// <summary>It reached Redis once, as if the app then kept the result in memory.</summary>
    Once,

    Reads,
    Writes,
}

/// <summary>Describes whether a request reaches Redis.</summary>
/// <param name="App">The name of the app that receives it.</param>
/// <param name="Label">The name of the request.</param>
/// <param name="Kind">What it does with Redis.</param>
internal sealed record RequestReach(string App, string Label, ReachKind Kind)
{
    /// <summary>Gets the status of a request that fails.</summary>
    public string? Status { get; init; }

    /// <summary>Gets the typical Redis traffic of the request, or null if the request didn't succeed.</summary>
    public DrillRequestCost? Cost { get; init; }

    /// <summary>Gets the commands that it causes, each with the name of the app that sends it.</summary>
    public IReadOnlyList<(string App, Signal Signal)> Signals { get; init; } = [];
}
