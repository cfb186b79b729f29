using RedisLib;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Control.Statistics;
using static RedisTopologies.Hosting.Dashboard.LivePage.Wording;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Provides the queries and the wording that the live page needs for one type of topology.</summary>
/// <remarks>This base class describes a server that replicates asynchronously, if it has replicas.</remarks>
internal class LiveProfile
{
    private const int Kibibyte = 1024;

    public static LiveProfile Default { get; } = new();

    public static LiveProfile For(RedisTopologyResource topology) => (topology as ICustomLiveProfile)?.LiveProfile ?? Default;

    /// <summary>Gets a phrase that says how the topology replicates and fails over when it has replicas.</summary>
    public virtual string Tagline => "Asynchronous replication";

    /// <summary>Gets a value indicating whether a primary acknowledges a write before any other node has it.</summary>
    public virtual bool IsAsynchronous => true;

    /// <summary>Returns a node's own view of its role.</summary>
    public virtual NodeReport Read(IRedisNodeResource node, NodeSnapshot snapshot, Func<RedisEndpoint, string> getName)
    {
        var info = snapshot.Info;
        var statistics = NodeStatistics.Read(info);
        var roles = node.Topology.RoleNames;
        return new NodeReport(snapshot.IsMaster ? roles.Primary : roles.Replica, snapshot.IsMaster, $"offset {Format(statistics.Offset)}")
        {
            Follows = statistics.Master is { } master ? getName(master) : null,
            IsLinkUp = info.GetValueOrDefault("master_link_status") == "up",
            Offset = statistics.Offset,
            LacksAppendOnlyFile = info.GetValueOrDefault("aof_enabled") == "0",
        };
    }

    /// <summary>Formats the difference between the <see cref="NodeReport.Offset"/> of two nodes.</summary>
    public virtual string FormatLag(long lag) => lag < 10 * Kibibyte ? $"lag {Format(lag)} B" : $"lag {Format(lag / Kibibyte)} KiB";

    /// <summary>
    /// Returns the text that follows "Lost 3 writes". With asynchronous replication, it's used only if a failover explains the loss.
    /// </summary>
    public virtual string ExplainLoss(ExperimentFault fault, string target) =>
        $" because {target} acknowledged them, but they never reached the replica that took over";

    /// <summary>
    /// Returns the text, without the final period, for a run that passed after a failover, or after a dropped reply that caused no error.
    /// </summary>
    public virtual string ExplainNoLoss(ExperimentFault fault, string target) => fault == ExperimentFault.DropReply
        ? "Lost nothing, and the client knew the outcome of every write, so the dropped reply may have been meant for another client"
        : $"Lost nothing this time, but that isn't guaranteed, because {target} acknowledges a write before a replica has it";
}
