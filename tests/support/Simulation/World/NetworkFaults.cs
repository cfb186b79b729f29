namespace Simulation.World;

/// <summary>Describes the latency and fault rates of the simulated network.</summary>
internal sealed record NetworkFaults
{
    public static NetworkFaults None { get; } = new();

    public TimeSpan MinimumDelay { get; init; } = TimeSpan.FromMilliseconds(0.5);

    public TimeSpan MaximumDelay { get; init; } = TimeSpan.FromMilliseconds(2);

    /// <summary>Gets the percentage of messages that are dropped.</summary>
    public int LossPercent { get; init; }

    /// <summary>Gets the percentage of messages that are duplicated.</summary>
    public int DuplicatePercent { get; init; }

    /// <summary>Gets the percentage of messages that get an extra delay, which causes reordering.</summary>
    public int SlowPercent { get; init; }

    /// <summary>Gets the maximum extra delay for a slow message.</summary>
    public TimeSpan SlowDelay { get; init; } = TimeSpan.FromMilliseconds(400);
}
