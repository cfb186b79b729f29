using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Topologies.Cluster.Observation;
using RedisLib;
using RedisLib.Administration;

namespace NodeAgent.Topologies.Cluster.Repair;

/// <summary>Reclaims the slots that this node owned before it lost its volume, unless a replica can take them over.</summary>
/// <remarks>The other nodes remember the old ID and its slots until then, so this class keeps nothing on the volume.</remarks>
internal sealed class SlotRecovery(Node node, Func<Task<ClusterSurvey>> readSurvey)
{
    /// <summary>The time for which <c>promote</c> waits. It allows for the other masters to mark the old ID as failed.</summary>
    private static readonly TimeSpan PromotionTimeout = TimeSpan.FromSeconds(25);

    private TimeSpan? _waitingSince;
    private bool _isPromoting;
    private bool _hasReclaimed;
    private int _checks;

    /// <summary>Gets what the node is waiting for, or null if it has no lost slots.</summary>
    public string? Problem { get; private set; }

    private bool AcceptsLoss => _isPromoting || node.Now - _waitingSince >= node.Settings.AvailabilityAfter;

    public async Task CheckAsync(IReadOnlyList<ClusterNode> view, ClusterNode myself)
    {
        var problem = myself.IsEmptyMaster && (Problem is not null || await HasFailedOwnerAsync(view)) ? await ReclaimAsync() : null;
        _waitingSince = problem is null ? null : _waitingSince ?? node.Now;
        if (problem != Problem)
        {
            Problem = problem;
            if (problem is not null)
            {
                node.Host.Log(problem);
            }

            node.Changed.Raise();
        }
    }

    /// <summary>Reclaims the slots even if nodes that may have some of their keys are unreachable.</summary>
    public async Task<CommandResult> PromoteAsync()
    {
        var deadline = node.Now + PromotionTimeout;
        _isPromoting = true;
        while (Problem is not null && node.IsActive && node.Now < deadline)
        {
            await node.Changed.WaitAsync(Node.IdleInterval);
        }

        _isPromoting = false;
        return _hasReclaimed
            ? new(true, $"{node.Name} has reclaimed its hash slots")
            : new(false, Problem ?? "another node has taken over the hash slots");
    }

    /// <summary>Reads the view of one peer at a time, so that the empty nodes of a new cluster don't all query each other.</summary>
    private async Task<bool> HasFailedOwnerAsync(IReadOnlyList<ClusterNode> view) =>
        view.Where(entry => entry is { IsMyself: false, IsHealthy: true, Endpoint: not null }).ToList() is { Count: > 0 } peers
        && await ClusterServer.ReadAsync(node.Host, peers[_checks++ % peers.Count].Endpoint!.Value, agent: null, Node.ReplyTimeout)
            is { } peer
        && peer.Report.Nodes.Any(entry => entry is { Slots.Count: > 0, IsHealthy: false });

    /// <summary>Returns what the node has to wait for, or null if it has no slots left to reclaim.</summary>
    private async Task<string?> ReclaimAsync()
    {
        var survey = await readSurvey();
        if (survey.Find(node.Name) is not { Myself.IsEmptyMaster: true } own || survey.Members.Count == 1)
        {
            return Problem;
        }

        var lost = LostSlots.Find(survey, node.Name, AcceptsLoss);
        if (lost.Ranges.Count == 0)
        {
            return null;
        }

        if (!lost.CanReclaim)
        {
            return survey.Missing.Count > 0 && !AcceptsLoss
                ? $"waiting for {node.Peers.Describe(survey.Missing)}, which may have the latest writes. To continue and accept their "
                    + $"loss, run '{node.Settings.GetPromoteCommand()}' on its replica or, if no replica is left, on {node.Name}."
                : "this node has lost its data, and is waiting for "
                    + (lost.HasReplica ? "a replica to take over" : "the other primaries to mark its old ID as failed");
        }

        // The claim with the highest epoch wins, and a new node learns the current epoch only in its first handshake.
        if (own.Report.CurrentEpoch < survey.CurrentEpoch
            || !await node.RunAsync(RedisCommand.Create("CLUSTER", "BUMPEPOCH"))
            || !await node.RunAsync(ClusterServer.CreateAddSlots(lost.Ranges)))
        {
            return "this node has lost its data, and is reclaiming its hash slots";
        }

        node.Host.Log("reclaimed its hash slots, but their keys were lost");
        _hasReclaimed = true;
        return null;
    }
}
