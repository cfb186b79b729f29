using RedisTopologies.Testing.Exploring.Clients;
using RedisTopologies.Testing.Exploring.Server;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Holds the objects that all parts of a run use.</summary>
internal sealed record RunContext(SteppedServer Server, Proxy Proxy, Waiter Waiter, ExplorerOptions Options, Mode Mode, RunHistory History)
{
    public HashSet<Gap> Gaps { get; } = [];

    public void AddGaps(GapKind kind, IEnumerable<Actor> actors)
    {
        foreach (var actor in actors)
        {
            Gaps.Add(new(kind, actor.Name));
        }
    }

    /// <summary>Determines whether the options let a key expire while an actor is paused. If they don't, a gap is recorded.</summary>
    public bool TryAllowExpiration(Key key, long expiresAt)
    {
        var isEnabled = Options.Faults.HasFlag(ExplorerFaults.Expiration);
        var isShort = expiresAt - Server.Now <= Options.MaxPause.TotalMilliseconds;
        Gaps.UnionWith(isEnabled ? [] : [new(GapKind.ExpirationOff, $"{key}")]);
        Gaps.UnionWith(isShort ? [] : [new(GapKind.LongTtl, $"{key}")]);
        return isEnabled && isShort;
    }
}

/// <summary>Holds what the earlier runs of an exploration have shown, so that a later run can skip a slow wait.</summary>
internal sealed class RunHistory
{
    /// <summary>Gets or sets a value indicating whether an actor has blocked the thread that it started on.</summary>
    public bool HasSynchronousActor { get; set; }

    /// <summary>Gets the hashes of the command sequences after which a run has waited for late background work.</summary>
    public HashSet<int> Behaviors { get; } = [];

    /// <summary>Gets the real delays that a run has waited for after its race, and how each ended.</summary>
    public Dictionary<TimeSpan, DelayResult> Delays { get; } = [];

    /// <summary>Gets the waits in which polling actors didn't give up, and whether they were watched until the end of the wait.</summary>
    public Dictionary<string, bool> Waits { get; } = new(StringComparer.Ordinal);

    /// <summary>Gets or sets a value indicating whether the scenario uses the virtual clock.</summary>
    public bool UsesClock { get; set; }
}
