using System.Text.Json.Serialization;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Specifies the faults that an experiment on the live page can inject.</summary>
internal enum ExperimentFault
{
    // The page's HTTP API keeps the name with which it was released.
    [JsonStringEnumMemberName("isolate")]
    Partition,
    KillWithLag,
    Kill,
    Pause,
    DropReply,
}

/// <summary>Specifies the protection against lost writes that is in effect during one run.</summary>
internal enum Remedy
{
    None,
    Wait,
    MinReplicas,
}

/// <summary>Holds the choices that the user made for an experiment.</summary>
/// <param name="Fault">The fault to inject into every topology.</param>
/// <param name="Remedies">The remedies with which to repeat the run.</param>
internal sealed record ExperimentPlan(ExperimentFault Fault, IReadOnlyList<Remedy> Remedies)
{
    /// <summary>The replication lag before a kill. At 50 writes a second, about ten writes are then in transit.</summary>
    public static readonly TimeSpan Lag = TimeSpan.FromMilliseconds(200);

    public static bool RestartsPrimary(ExperimentFault fault) => fault is ExperimentFault.Kill or ExperimentFault.KillWithLag;

    public Fault CreateFault() => Fault switch
    {
        ExperimentFault.Partition => RedisTopologies.Fault.PartitionPrimary(),
        ExperimentFault.KillWithLag => RedisTopologies.Fault.KillPrimaryWithReplicationLag(Lag),
        ExperimentFault.Kill => RedisTopologies.Fault.KillPrimary(),
        ExperimentFault.Pause => RedisTopologies.Fault.PausePrimary(),
        _ => RedisTopologies.Fault.DropReply(ExperimentRun.WriteCommand),
    };

    /// <summary>Returns the runs for a topology in order. The remedies apply only to asynchronous replication.</summary>
    public IReadOnlyList<Remedy> GetRuns(RedisTopologyResource topology) =>
        LiveProfile.For(topology).IsAsynchronous ? [.. Remedies.Append(Remedy.None).Distinct().Order()] : [Remedy.None];
}
