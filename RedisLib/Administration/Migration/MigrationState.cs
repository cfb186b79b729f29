namespace RedisLib.Administration.Migration;

/// <summary>The state of both sides at one point in time, and the phase that follows from it. Pure.</summary>
internal sealed record MigrationState(MigrationOptions Options, ServerState From, ServerState To)
{
    /// <summary>Whether this process saw the target as a replica and has not seen it promoted since.</summary>
    public bool WasFollowing { get; init; }

    public MigrationPhase Phase =>
        To.Followed == ServerState.Detached && Lineage.IsSourceOlder(From, To) ? MigrationPhase.SourceRestarted
        : To.IsRetired && !(From.IsRetired && To.IsCopyOf(From)) ? MigrationPhase.TargetRetired
        : To.IsWritable && From.IsRetired ? (Loss is null ? MigrationPhase.Switched : MigrationPhase.TargetLostData)
        : !To.IsRetired && !IsFollowingSource ? MigrationPhase.Apart
        : HasSourceRestarted ? MigrationPhase.SourceRestarted
        : From.IsRetired ? MigrationPhase.Interrupted
        : To.IsCopying ? MigrationPhase.Copying
        : To.IsLinkUp ? MigrationPhase.Following
        : MigrationPhase.Connecting;

    public bool IsPointed => Phase is MigrationPhase.Connecting or MigrationPhase.Copying or MigrationPhase.Following;

    /// <summary>The address by which the target reaches the source's current master or leader.</summary>
    public RedisEndpoint SourceAddress => Options.AddressForTarget(From.Endpoint);

    /// <summary>Whether the target follows any server of the source.</summary>
    public bool IsFollowingSource => Options.Source.Endpoints.Any(server => Options.AddressForTarget(server) == To.Followed);

    private string? Loss => Lineage.FindLoss(From, To, WasFollowing);

    /// <summary>RaftNode judges the master that it follows. It can't judge a retired one, or one that it is about to be given.</summary>
    private bool HasSourceRestarted => To.Followed == SourceAddress && !From.IsRetired
        ? To.IsProtectingData
        : Lineage.IsSourceOlder(From, To) && !To.HasAllOf(From);

    /// <summary>Whether newer states of the two sides show an interrupted switch.</summary>
    public bool IsInterrupted(ServerState from, ServerState to) => (this with { From = from, To = to }).Phase == MigrationPhase.Interrupted;

    /// <summary>Throws if one side may have lost data, so that only an operator can decide how to go on.</summary>
    public void RequireIntactData()
    {
        var (source, target) = (Options.Source.Name, Options.Target.Name);
        Require(
            Phase != MigrationPhase.SourceRestarted,
            $"{source} (keys: {From.Keys}) has restarted or was replaced, and may have older data than the copy in {target} "
            + $"(keys: {To.Keys}). Neither was changed. To go on with the copy, keep the target. To go on with the data of {source}, "
            + "cancel the migration, and migrate again with overwrite.");
        if (Phase == MigrationPhase.TargetLostData)
        {
            throw Failure(
                $"{source} is retired, and {target} lacks its data: {Loss}. If no other server has newer data, "
                + $"cancel the migration or run REPLICAOF NO ONE on {source}, and migrate again.");
        }
    }

    public void Require(bool condition, string advice)
    {
        if (!condition)
        {
            throw Failure(advice);
        }
    }

    public RedisAdministrationException Failure(string advice) =>
        new($"The migration from {Options.Source.Name} to {Options.Target.Name} is in the phase {Phase}. {advice}");
}
