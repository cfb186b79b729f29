namespace RaftNode.Server.Features.Memory;

/// <summary>The time that clients wait without a break while keys are removed to make room.</summary>
internal sealed class EvictionEffort
{
    /// <summary>No limit of time.</summary>
    public const int Most = 100;

    /// <summary>Up to here the time grows by as much with each step; then it is multiplied, up to two minutes.</summary>
    private const int LastEvenStep = 10;

    private const double MicrosecondsInStep = 50;
    private const double Growth = 1.15;

    /// <summary>From 0 to 100 (<c>maxmemory-eviction-tenacity</c>).</summary>
    public int Tenacity { get; set; } = LastEvenStep;

    /// <summary>The time, which is Redis's: half a millisecond by default.</summary>
    public TimeSpan Time => Tenacity switch
    {
        Most => TimeSpan.MaxValue,
        <= LastEvenStep => TimeSpan.FromMicroseconds(MicrosecondsInStep * Tenacity),
        _ => TimeSpan.FromMicroseconds(MicrosecondsInStep * LastEvenStep * Math.Pow(Growth, Tenacity - LastEvenStep)),
    };
}
