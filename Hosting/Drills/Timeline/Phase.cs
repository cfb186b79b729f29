namespace RedisTopologies.Hosting.Drills.Timeline;

/// <summary>Specifies what a drill does in a <see cref="Phase"/>.</summary>
internal enum PhaseKind
{
    /// <summary>The apps restart and become ready.</summary>
    Startup,

    /// <summary>The apps run without a fault, before the first trial.</summary>
    Baseline,

    /// <summary>A scenario injects its fault, and the apps get time to recover.</summary>
    Trial,

    /// <summary>The apps run without a fault after a restart, which shows whether a problem needs the fault.</summary>
    Control,
}

/// <summary>Specifies the properties of a scenario that affect how it's judged.</summary>
[Flags]
internal enum ScenarioTraits
{
    None = 0,

    /// <summary>Only writes fail, so an app that doesn't write isn't tested.</summary>
    AffectsOnlyWrites = 1,

    /// <summary>The scenario itself restarts the apps.</summary>
    RestartsApps = 2,

    /// <summary>The fault can delete keys.</summary>
    LosesData = 4,
}

/// <summary>Describes one step of a drill.</summary>
/// <param name="Kind">The kind of step.</param>
/// <param name="Start">The time at which it began. In a trial, this is the start of the fault.</param>
internal sealed record Phase(PhaseKind Kind, double Start)
{
    /// <summary>Gets or sets the time at which the phase ended, or null if it's running or was interrupted.</summary>
    public double? End { get; set; }

    /// <summary>Gets the name of a trial's scenario.</summary>
    public string? Scenario { get; init; }

    public ScenarioTraits Traits { get; init; }

    /// <summary>Gets a value indicating whether the phase ran on data that no fault had touched.</summary>
    public bool HasFreshData { get; init; }

    /// <summary>Gets or sets the time from which Redis worked again.</summary>
    public double FaultEnd { get; set; } = Start;

    /// <summary>Gets or sets a sentence that shows that the fault took effect. A trial without one has no verdict.</summary>
    public string? Proof { get; set; }

    /// <summary>Gets or sets the reason that the fault couldn't be injected or proved.</summary>
    public string? Error { get; set; }

    /// <summary>Gets the names of the apps that didn't try to use Redis until the fault was over.</summary>
    public List<string> MissedBy { get; init; } = [];

    /// <summary>Gets the patterns of the keys that had no expiration, and that were missing at the end of the trial.</summary>
    public List<string> LostKeys { get; init; } = [];

    /// <summary>Gets the time at which each app is judged, keyed by name.</summary>
    public Dictionary<string, double> VerdictTimes { get; init; } = [];

    internal bool RestartsApps => Traits.HasFlag(ScenarioTraits.RestartsApps);

    internal bool LosesData => Traits.HasFlag(ScenarioTraits.LosesData);
}
