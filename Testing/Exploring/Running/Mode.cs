using RedisTopologies.Testing.Exploring.Search;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Specifies how the actors are scheduled. If a run shows that the scenario needs another mode, the search starts again.</summary>
/// <param name="Pace">How long to wait for background work.</param>
/// <param name="Sharing">What the actors share in their process.</param>
/// <param name="HasWaits">Whether an actor waits for another, for example for a lock or a message.</param>
/// <param name="HasDelays">Whether an actor has real delays that are long enough to make it stall.</param>
internal sealed record Mode(Pace Pace, Sharing Sharing = Sharing.None, bool HasWaits = false, bool HasDelays = false)
{
    private static readonly TimeSpan ShortStall = TimeSpan.FromMilliseconds(20);

    /// <summary>Returns the time after which an idle actor stalls, which lets the others go first.</summary>
    public TimeSpan GetStall(TimeSpan hangTimeout) => (HasWaits, HasDelays) switch
    {
        (true, false) => ShortStall + (2 * Pace.Quiet),
        (false, true) => hangTimeout,
        _ => Pace.Stall,
    };

    public Mode OrSlower(Pace pace) => this with { Pace = Pace.OrSlower(pace) };
}
