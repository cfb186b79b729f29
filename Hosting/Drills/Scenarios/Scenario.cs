using RedisTopologies.Hosting.Drills.Timeline;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Drills.Scenarios;

/// <summary>Defines a scenario: where it applies, how it injects its fault, and how it proves that the fault took effect.</summary>
/// <param name="name">The name that commands and reports use.</param>
/// <param name="description">A description of what happens.</param>
/// <param name="traits">The properties that affect how the scenario is judged.</param>
internal abstract class Scenario(string name, string description, ScenarioTraits traits = ScenarioTraits.None)
{
    /// <summary>The time for which Redis rejects writes or passwords. It spans several requests and reconnection attempts.</summary>
    protected static readonly TimeSpan ErrorTime = TimeSpan.FromSeconds(5);

    public string Name => name;

    public string Description => description;

    public ScenarioTraits Traits => traits;

    public bool AffectsOnlyWrites => Traits.HasFlag(ScenarioTraits.AffectsOnlyWrites);

    /// <summary>Gets the total number of times that each safe request is retried if it fails during the fault.</summary>
    public virtual int Retries => 0;

    /// <summary>Returns the reason that the scenario doesn't apply to a topology, or null if it does.</summary>
    public virtual string? GetSkipReason(TopologyPlan plan) => null;

    /// <summary>Performs the steps that precede the fault. They don't count toward its impact.</summary>
    public virtual Task PrepareAsync(ScenarioContext context) => Task.CompletedTask;

    /// <summary>Injects the fault, and returns when Redis works again. Every error reply must come from a real server.</summary>
    public abstract Task<Proof> RunAsync(ScenarioContext context);
}

/// <summary>Holds an observation that shows whether a fault took effect. It must not depend on the apps.</summary>
/// <param name="Holds">Whether the observation was as expected.</param>
/// <param name="Text">A sentence that describes the expected observation.</param>
internal sealed record Proof(bool Holds, string Text);
