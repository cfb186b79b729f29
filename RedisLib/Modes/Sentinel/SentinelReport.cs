using RedisLib.Connections;

namespace RedisLib.Modes.Sentinel;

/// <summary>Contains what one sentinel reported about the master that it monitors.</summary>
/// <param name="Endpoint">The endpoint that was queried.</param>
/// <param name="Master">The sentinel's description of the master, or null if the query failed or the service name is unknown.</param>
/// <param name="CurrentMaster">
/// The master address that the sentinel returns to clients. During a failover, this changes as soon as the replica is promoted, while
/// <see cref="Master"/> still has the old address.
/// </param>
/// <param name="Replicas">The replicas that the sentinel knows about.</param>
/// <param name="Sentinels">The other sentinels that the sentinel knows about.</param>
/// <param name="Error">The error if the query failed; otherwise, null.</param>
internal sealed record SentinelReport(
    RedisEndpoint Endpoint,
    SentinelInstance? Master,
    RedisEndpoint? CurrentMaster,
    IReadOnlyList<SentinelInstance> Replicas,
    IReadOnlyList<SentinelInstance> Sentinels,
    string? Error)
{
    /// <summary>Gets a value indicating whether the sentinel responded, even if it doesn't monitor the requested master.</summary>
    public bool IsUp { get; init; } = Error is null;

    /// <summary>Gets a value indicating whether this sentinel is performing a failover.</summary>
    public bool IsFailingOver => Master is not null && Master.Flags.Contains("failover_in_progress");

    /// <summary>
    /// Gets the replica that this sentinel is promoting, or null if there is none. This is known up to a second before the sentinel returns
    /// the new address, because the sentinel first waits for the replica to report its new role.
    /// </summary>
    public RedisEndpoint? Promoting => IsFailingOver
        ? Replicas.FirstOrDefault(replica => replica.Flags.Contains("promoted"))?.Endpoint
        : null;

    /// <summary>Queries the specified sentinels in parallel.</summary>
    /// <param name="sentinels">The sentinels to query.</param>
    /// <param name="serviceName">The name of the monitored master.</param>
    /// <param name="timeout">The time that each sentinel has to respond.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public static Task<SentinelReport[]> ReadAsync(
        IEnumerable<NodeConnection> sentinels, string serviceName, TimeSpan timeout, CancellationToken cancellationToken)
    {
        // Send the commands as one batch so that the epoch and the master address are consistent with each other.
        RedisCommand[] queries =
        [
            RedisCommand.Create("SENTINEL", "MASTER", serviceName),
            RedisCommand.Create("SENTINEL", "GET-MASTER-ADDR-BY-NAME", serviceName),
            RedisCommand.Create("SENTINEL", "REPLICAS", serviceName),
            RedisCommand.Create("SENTINEL", "SENTINELS", serviceName),
        ];
        return NodeQuery.RunAsync(sentinels, queries, Create, timeout, cancellationToken);
    }

    private static SentinelReport Create(RedisEndpoint endpoint, NodeResponse response)
    {
        if (response.Error is { } problem)
        {
            return new SentinelReport(endpoint, null, null, [], [], problem) { IsUp = response.Replies.Count > 0 };
        }

        var address = response.Replies[1].AsArray();
        return new SentinelReport(
            endpoint,
            SentinelInstance.Parse(response.Replies[0]),
            address.Count == 2 ? RedisEndpoint.FromAnnounced(address[0].AsString(), (int)address[1].AsInt64()) : null,
            SentinelInstance.ParseList(response.Replies[2]),
            SentinelInstance.ParseList(response.Replies[3]),
            null);
    }
}
