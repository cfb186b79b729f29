namespace RaftNode.Server.Features.Memory;

/// <summary>Converts <c>maxmemory-eviction-tenacity</c> to the maximum time that one eviction cycle may block clients.</summary>
internal sealed class EvictionTenacity
{
    /// <summary>The maximum tenacity, at which eviction has no time limit.</summary>
    public const int MaxValue = 100;

    /// <summary>
    /// The highest tenacity at which the time limit grows linearly. Above this value, the limit grows exponentially to about two minutes.
    /// </summary>
    private const int MaxLinearValue = 10;

    private const double MicrosecondsPerStep = 50;
    private const double Growth = 1.15;

    /// <summary>Gets or sets the value of <c>maxmemory-eviction-tenacity</c>, from 0 to 100.</summary>
    public int Value { get; set; } = MaxLinearValue;

    /// <summary>Gets the time limit for one eviction cycle, computed as in Redis. The default is 500 microseconds.</summary>
    public TimeSpan TimeLimit => Value switch
    {
        MaxValue => TimeSpan.MaxValue,
        <= MaxLinearValue => TimeSpan.FromMicroseconds(MicrosecondsPerStep * Value),
        _ => TimeSpan.FromMicroseconds(MicrosecondsPerStep * MaxLinearValue * Math.Pow(Growth, Value - MaxLinearValue)),
    };
}
