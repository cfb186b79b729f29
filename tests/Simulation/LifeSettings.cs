using Simulation.Mutants;

namespace Simulation;

/// <summary>The settings of a group's life: all of them follow from a number.</summary>
internal sealed record LifeSettings(int Seed)
{
    /// <summary>Whether some clients have near caches. Half of the lives have none, since leases slow down changes of the lead.</summary>
    public bool HasCaches => Seed % 2 == 1;

    /// <summary>The defect that the servers have on purpose.</summary>
    public Mutant Mutant { get; init; } = Mutant.None;

    /// <summary>The writer that is told what happens; null for none.</summary>
    public TextWriter? Trace { get; init; }

    /// <summary>The time for which the life is made hard.</summary>
    public TimeSpan Trouble { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>The settings of the servers; null for those that follow from the seed.</summary>
    public Tuning? Tuning { get; init; }
}
