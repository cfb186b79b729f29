using Simulation.Mutants;

namespace Simulation;

/// <summary>The settings for one simulation run. Unless overridden, they are derived from the seed.</summary>
internal sealed record SimulationSettings(int Seed)
{
    /// <summary>
    /// Gets a value indicating whether some clients use near caches. Only half of the runs do, because cache leases slow down leader
    /// changes.
    /// </summary>
    public bool HasCaches => Seed % 2 == 1;

    /// <summary>Gets the bug that is deliberately injected into this run.</summary>
    public Mutant Mutant { get; init; } = Mutant.None;

    /// <summary>Gets the writer that receives the event trace, or <see langword="null"/> to disable tracing.</summary>
    public TextWriter? Trace { get; init; }

    /// <summary>Gets the duration of the fault injection phase.</summary>
    public TimeSpan FaultDuration { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>Gets the server settings, or <see langword="null"/> to derive them from the seed.</summary>
    public Tuning? Tuning { get; init; }
}
