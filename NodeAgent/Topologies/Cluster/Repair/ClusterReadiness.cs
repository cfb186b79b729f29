using NodeAgent.Core.Nodes;
using NodeAgent.Topologies.Cluster.Observation;
using RedisLib.Administration;
using RedisLib.Modes.Cluster;
using RedisLib.Slots;

namespace NodeAgent.Topologies.Cluster.Repair;

/// <summary>Checks that the server takes part in a working cluster.</summary>
internal sealed class ClusterReadiness(Node node)
{
    /// <summary>The file that exists once the node has known all slots' owners. Losing a shard then doesn't make it unready.</summary>
    public const string WholeFile = "whole";

    private const string Unformed = "the cluster hasn't formed, or a majority of its primaries is unreachable";

    private bool _hasBeenWhole = node.Host.Files.Read(WholeFile) is not null;
    private bool _isSettled;

    public string? Problem { get; private set; } = Unformed;

    public async Task CheckAsync(IReadOnlyList<ClusterNode> view, ClusterNode myself)
    {
        var isWhole = view.CountSlots() == HashSlot.Count;
        if (isWhole && !_hasBeenWhole)
        {
            _hasBeenWhole = true;
            await node.Host.Files.SaveAsync(WholeFile, "");
        }

        // The state can change from ok only while a slot has no owner or a suspected one.
        var isHealthy = isWhole && !view.Any(entry => entry is { Slots.Count: > 0, IsSuspected: true });
        var isOk = (isHealthy && _isSettled) || (_hasBeenWhole && await node.QueryAsync(ClusterNodeReport.InfoCommand) is { } info
            && info.AsString().Contains("cluster_state:ok", StringComparison.Ordinal));
        _isSettled = isHealthy && isOk;
        var problem = myself.IsEmptyMaster ? "the node has no hash slots and hasn't synchronized with a primary"
            : !isOk ? Unformed
            : null;
        if (problem != Problem)
        {
            Problem = problem;
            node.Changed.Raise();
        }
    }
}
