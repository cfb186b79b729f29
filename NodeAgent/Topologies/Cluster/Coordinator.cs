using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using NodeAgent.Topologies.Cluster.Layout;
using NodeAgent.Topologies.Cluster.Observation;
using NodeAgent.Topologies.Cluster.Repair;
using NodeAgent.Topologies.Cluster.Resizing;
using RedisLib;
using RedisLib.Slots;

namespace NodeAgent.Topologies.Cluster;

/// <summary>Performs the steps of a <see cref="LayoutPlan"/>. Each starts from what the nodes report, so it survives any crash.</summary>
/// <param name="node">This node.</param>
/// <param name="handOver">Asks a master to hand its role to a replica.</param>
/// <param name="announce">Receives the description of a step that takes long.</param>
internal sealed class Coordinator(Node node, Func<string, string, Task<CommandResult>> handOver, Action<string> announce)
{
    /// <summary>A failover needs a majority of the masters, so a cluster with fewer can't survive the loss of one.</summary>
    private const int MinShards = 3;

    private const string Meeting = "waiting for the nodes to meet";

    /// <summary>The time to wait before spreading masters. The replica may be a former master that is about to exit.</summary>
    private static readonly TimeSpan SpreadDelay = TimeSpan.FromSeconds(20);

    /// <summary>The time for a replica to delete its keys.</summary>
    private static readonly TimeSpan ResetTimeout = TimeSpan.FromSeconds(30);

    private readonly Formation _formation = new(node);
    private (string Id, TimeSpan Since)? _spreading;
    private string? _logged;

    public SlotMoves Moves { get; } = new(node, handOver);

    /// <summary>Gets a value indicating whether this node resizes the cluster. Another node takes its place only for repairs.</summary>
    private bool CanReshard => node.Settings.Shape is null && node.Servers is [var first, ..] && first == node.Name;

    /// <summary>Performs one step. Returns what it did or is waiting for, or null if nothing is left to do.</summary>
    public async Task<string?> StepAsync(ClusterSurvey survey, TopologyShape shape)
    {
        if (survey.Find(node.Name) is null)
        {
            return $"waiting for {node.Name} to respond";
        }

        var shards = shape.SlotMove?.Shards
            ?? Math.Max(node.Settings.Shape is null ? MinShards : 1, shape.CountMembers() / (shape.ReplicasPerShard + 1));
        var layout = LayoutReader.Read(survey);
        var owners = layout.Count(one => one.Slots > 0);
        var keepsSlots = node.Settings.Local is not null && shape.SlotMove is null;
        var step = LayoutPlan.Next(layout, keepsSlots && owners > 0 ? owners : shards, CanReshard);
        _spreading = step is LayoutStep.Promote { IsSpreading: true } ? _spreading : null;
        if (step is LayoutStep.Assign assign && FindObstacle(survey, shape) is null && !await _formation.PlanAsync(assign.Masters))
        {
            return $"failed to save the assignment of the hash slots. Check that the volume of {node.Name} has free space.";
        }

        var isFormed = owners > 0;
        if (isFormed && !survey.IsCovered && node.Host.Files.Read(ClusterReadiness.WholeFile) is null)
        {
            await _formation.ReplanAsync(survey, shards);
        }

        var assignment = Log(await _formation.AssignAsync(survey));
        var haveMet = (isFormed || assignment is not null) && await _formation.IntroduceAsync(survey);
        var progress = assignment ?? (CanReshard ? await Moves.RecoverAsync(survey) : null) ?? FindObstacle(survey, shape);
        if (LayoutReader.FindIdsToForget(survey) is [_, ..] oldIds)
        {
            await Removal.ForgetAsync(node, survey, oldIds);
        }

        if (progress is not null)
        {
            return progress;
        }

        return step switch
        {
            LayoutStep.Wait wait => wait.Reason,

            // The reports aren't simultaneous, so a shard that is failing over can seem to have no master, or two.
            _ when layout.Sum(one => one.Slots) < HashSlot.Count || (!survey.IsCovered && step is not LayoutStep.Replicate) =>
                "waiting for every hash slot to have exactly one primary",
            LayoutStep.Replicate replicate => await ReplicateAsync(survey, replicate),
            _ when !haveMet => Meeting,
            LayoutStep.Detach detach => await DetachAsync(survey.FindById(detach.Replica.Id)!),
            LayoutStep.Promote promote => await PromoteAsync(promote),
            LayoutStep.Forget forget => await Removal.ForgetAsync(node, survey, [.. forget.Nodes.Select(one => one.Id)])
                ?? $"removing {string.Join(", ", forget.Nodes.Select(one => one.Name ?? one.Id))}",
            _ when CanReshard && keepsSlots && Moves.IsUnfinished => await Moves.FinishAsync() ?? "stopped moving slots",
            _ when step is LayoutStep.Reshard || (CanReshard && Moves.IsPending(shape)) =>
                await Moves.MoveAsync(survey, shape, shards, announce) ?? $"the cluster has {shards} shards",
            _ => CanReshard && Moves.AwaitedNode is { } name ? $"waiting for {name} to respond" : null,
        };
    }

    private string? FindObstacle(ClusterSurvey survey, TopologyShape shape)
    {
        var prefix = $"{node.Settings.Topology}-";
        bool IsOwn(string? name) =>
            name?.StartsWith(prefix, StringComparison.Ordinal) == true && name[prefix.Length..].All(char.IsAsciiDigit);
        return !CanReshard ? null
            : shape.CountMembers() < MinShards ? $"a cluster needs at least {MinShards} nodes. Restore the previous size."
            : survey.Servers.Any(server => !IsOwn(server.Name))
                || survey.Absent.Any(entries => entries.All(entry => entry.IsHealthy) && !IsOwn(ClusterSurvey.GetName(entries)))
                ? "the cluster has a node that isn't part of this deployment, or hasn't announced its name yet"
            : null;
    }

    private async Task<string> ReplicateAsync(ClusterSurvey survey, LayoutStep.Replicate step)
    {
        var results = await Task.WhenAll(step.Pairs
            .Select(pair => (Replica: survey.FindById(pair.Replica.Id)!, Master: survey.FindById(pair.Master.Id)!))
            .Where(pair => pair.Replica.Knows(pair.Master))
            .Select(async pair => $"making {pair.Replica.Name} a replica of {pair.Master.Name}"
                + (await pair.Replica.RunAsync(node.Host, RedisCommand.Create("CLUSTER", "REPLICATE", pair.Master.Myself.Id)) is { } error
                    ? $": {error}"
                    : null)));
        return Log(results.Length > 0 ? string.Join("; ", results) : null) ?? Meeting;
    }

    /// <summary><c>CLUSTER RESET</c> deletes a replica's keys. A node that has just become a master rejects it unless it's empty.</summary>
    private async Task<string> DetachAsync(ClusterServer replica)
    {
        var reset = node.Host.SendAsync(replica.Endpoint, [RedisCommand.Create("CLUSTER", "RESET", "SOFT")], ResetTimeout);
        return $"detaching {replica.Name} for a new shard"
            + (await node.WaitWhileActiveAsync(reset) && await reset is [{ IsError: true } error] ? $": {error.AsString()}" : null);
    }

    private async Task<string> PromoteAsync(LayoutStep.Promote step)
    {
        var text = $"promoting {step.Replica.Name}, because "
            + (step.IsSpreading ? "too many primaries share a machine or zone" : "its primary is being removed");
        _spreading = _spreading?.Id == step.Replica.Id ? _spreading : (step.Replica.Id, node.Now);
        if (step.IsSpreading && node.Now - _spreading!.Value.Since < SpreadDelay)
        {
            return text;
        }

        _spreading = null;
        var handover = handOver(step.Master.Name!, step.Replica.Name!);
        var result = await node.WaitWhileActiveAsync(handover) ? await handover : null;
        return Log(result is { IsSuccess: false } ? $"{text}: {result.Message}" : text)!;
    }

    /// <summary>Logs a change to the cluster, unless it's a repetition.</summary>
    private string? Log(string? change)
    {
        if (change is not null && change != _logged)
        {
            node.Host.Log(_logged = change);
        }

        return change;
    }
}
