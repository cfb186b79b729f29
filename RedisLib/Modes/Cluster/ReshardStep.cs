namespace RedisLib.Modes.Cluster;

/// <summary>Represents the next thing to do while a cluster is resharded.</summary>
/// <param name="Description">A description of the step for progress reports, or the reason for a wait.</param>
internal abstract record ReshardStep(string Description)
{
    /// <summary>Waits for a node, for gossip, or for replication.</summary>
    public sealed record Wait(string Description) : ReshardStep(Description);

    public sealed record Run(string Description, IReadOnlyList<ClusterStep> Commands) : ReshardStep(Description);

    /// <summary>Turns a replica into an empty master that has to join the cluster again.</summary>
    public sealed record Detach(RedisEndpoint Replica) : ReshardStep($"detaching {Replica} from its shard");

    /// <summary>Finishes the slot moves that were interrupted.</summary>
    public sealed record CloseSlots(IReadOnlyList<int> Slots) : ReshardStep("finishing an interrupted slot move");

    public sealed record Move(IReadOnlyList<SlotMove> Moves) : ReshardStep("moving slots");

    public sealed record MoveBack(IReadOnlyList<SlotMove> Moves) : ReshardStep("moving slots back");

    /// <summary>Checks the memory of the targets again, and gives them the function libraries that they still lack.</summary>
    public sealed record Verify(IReadOnlyList<ClusterNodeReport> Masters) : ReshardStep("checking the result");

    public sealed record FailOver(RedisEndpoint Replica) : ReshardStep($"failing over to {Replica}");
}
