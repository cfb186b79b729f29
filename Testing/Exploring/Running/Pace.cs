namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Specifies how long the scheduler waits for background work.</summary>
/// <param name="Quiet">The time without activity that follows every step, or zero if only some steps need it.</param>
/// <param name="Stall">The time after which an idle actor is assumed to be waiting for something other than Redis.</param>
internal sealed record Pace(TimeSpan Quiet, TimeSpan Stall)
{
    /// <summary>Gets the pace for actors that await all of their commands.</summary>
    public static Pace Fast { get; } = new(TimeSpan.Zero, TimeSpan.FromMilliseconds(250));

    /// <summary>Gets the pace for actors that finish before their commands do, as with fire-and-forget commands.</summary>
    public static Pace Careful { get; } = Fast with { Quiet = TimeSpan.FromMilliseconds(1) };

    /// <summary>Gets the pace for background work that starts after a short delay. The first runs use it to detect such work.</summary>
    public static Pace Slow { get; } = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(500));

    public static Pace Slowest { get; } = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(2));

    /// <summary>Gets the pace at which a search starts again if its runs aren't repeatable, or null if there is none.</summary>
    public Pace? Slower => Array.Find([Careful, Slow, Slowest], pace => pace.Quiet > Quiet);

    public Pace OrSlower(Pace other) => other.Quiet > Quiet ? other : this;
}
