namespace RaftNode.Server.Features.Memory;

/// <summary>Converts <c>maxmemory-eviction-tenacity</c> to the maximum time that one eviction cycle may block clients.</summary>
internal sealed class EvictionEffort
{
    /// <summary>The maximum tenacity, at which eviction has no time limit.</summary>
    public const int Most = 100;

    /// <summary>
    /// The highest tenacity at which the time limit grows linearly. Above this value, the limit grows exponentially to about two minutes.
    /// </summary>
    private const int LastEvenStep = 10;

    private const double MicrosecondsInStep = 50;
    private const double Growth = 1.15;

    /// <summary>Gets or sets the value of <c>maxmemory-eviction-tenacity</c>, from 0 to 100.</summary>
    public int Tenacity { get; set; } = LastEvenStep;

    /// <summary>Gets the time limit for one eviction cycle, computed as in Redis. The default is 500 microseconds.</summary>
    public TimeSpan Time => Tenacity switch
    {
        Most => TimeSpan.MaxValue,
        <= LastEvenStep => TimeSpan.FromMicroseconds(MicrosecondsInStep * Tenacity),
        _ => TimeSpan.FromMicroseconds(MicrosecondsInStep * LastEvenStep * Math.Pow(Growth, Tenacity - LastEvenStep)),
    };
}
