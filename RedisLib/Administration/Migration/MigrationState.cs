namespace RedisLib.Administration.Migration;

/// <summary>An immutable snapshot of the source and target states, from which the migration phase is derived.</summary>
internal sealed record MigrationState(MigrationOptions Options, ServerState From, ServerState To)
{
    /// <summary>Gets whether this process last saw the target as a replica and has not yet seen it promoted.</summary>
    public bool WasFollowing { get; init; }

    public MigrationPhase Phase =>
        To.MasterEndpoint == ServerState.DetachedMarker && ReplicationLineage.IsSourceOlder(From, To) ? MigrationPhase.SourceRestarted
        : To.IsRetired && !(From.IsRetired && To.IsCopyOf(From)) ? MigrationPhase.TargetRetired
        : To.IsWritable && From.IsRetired ? (Loss is null ? MigrationPhase.Switched : MigrationPhase.TargetLostData)
        : !To.IsRetired && !IsFollowingSource ? MigrationPhase.Apart
        : HasSourceRestarted ? MigrationPhase.SourceRestarted
        : From.IsRetired ? MigrationPhase.Interrupted
        : To.IsCopying ? MigrationPhase.Copying
        : To.IsLinkUp ? MigrationPhase.Following
        : MigrationPhase.Connecting;

    public bool IsReplicating => Phase is MigrationPhase.Connecting or MigrationPhase.Copying or MigrationPhase.Following;

    /// <summary>Gets the address that the target uses to reach the source's current master or leader.</summary>
    public RedisEndpoint SourceAddress => Options.AddressForTarget(From.Endpoint);

    /// <summary>Gets whether the target is configured to replicate from one of the source's servers.</summary>
    public bool IsFollowingSource => Options.Source.Endpoints.Any(server => Options.AddressForTarget(server) == To.MasterEndpoint);

    private string? Loss => ReplicationLineage.FindLoss(From, To, WasFollowing);

    /// <summary>
    /// Gets whether the source has restarted with older data. A RaftNode target detects this itself for its current master. If the source
    /// is retired or is not the target's master, the replication histories are compared instead.
    /// </summary>
    private bool HasSourceRestarted => To.MasterEndpoint == SourceAddress && !From.IsRetired
        ? To.IsProtectingData
        : ReplicationLineage.IsSourceOlder(From, To) && !To.HasAllOf(From);

    /// <summary>Returns whether the given source and target states indicate an interrupted switchover.</summary>
    public bool IsInterrupted(ServerState from, ServerState to) => (this with { From = from, To = to }).Phase == MigrationPhase.Interrupted;

    /// <summary>Throws if either side may have lost data, in which case an operator must decide how to proceed.</summary>
    public void RequireIntactData()
    {
        var (source, target) = (Options.Source.Name, Options.Target.Name);
        Require(
            Phase != MigrationPhase.SourceRestarted,
            $"{source} (keys: {From.Keys}) has restarted or was replaced, and may have older data than the copy in {target} "
            + $"(keys: {To.Keys}). Neither was changed. To continue with the copy, keep the target. "
            + $"To continue with the data in {source}, cancel the migration and run it again with overwrite.");
        if (Phase == MigrationPhase.TargetLostData)
        {
            throw CreateException(
                $"{source} is retired, and {target} is missing its data: {Loss}. If no other server has newer data, "
                + $"cancel the migration or run REPLICAOF NO ONE on {source}, and migrate again.");
        }
    }

    public void Require(bool condition, string advice)
    {
        if (!condition)
        {
            throw CreateException(advice);
        }
    }

    public RedisAdministrationException CreateException(string advice) =>
        new($"The migration from {Options.Source.Name} to {Options.Target.Name} is in the {Phase} phase. {advice}");
}
