using RedisLib.Connections;

namespace RedisLib.Modes.Sentinel;

/// <summary>The answer of a sentinel to the questions for the master that it watches.</summary>
/// <param name="Endpoint">The address at which it was asked.</param>
/// <param name="Master">The master as it describes it, or null when it did not answer or knows none of that name.</param>
/// <param name="CurrentMaster">
/// The address that it hands out to clients. During a failover it is the promoted replica's from the moment of the promotion,
/// while <see cref="Master"/> still has the old address.
/// </param>
/// <param name="Replicas">The replicas that it knows.</param>
/// <param name="Sentinels">The other sentinels that it knows.</param>
/// <param name="Problem">The reason why it did not answer, or null.</param>
internal sealed record SentinelReport(
    RedisEndpoint Endpoint,
    SentinelInstance? Master,
    RedisEndpoint? CurrentMaster,
    IReadOnlyList<SentinelInstance> Replicas,
    IReadOnlyList<SentinelInstance> Sentinels,
    string? Problem)
{
    /// <summary>Whether it answered at all, if only that it watches no such master.</summary>
    public bool IsUp { get; init; } = Problem is null;

    /// <summary>Whether it is replacing the master by another node.</summary>
    public bool IsFailingOver => Master is not null && Master.Flags.Contains("failover_in_progress");

    /// <summary>
    /// The replica that it was elected to promote and has sent the command to, from up to a second before it hands out the address: it
    /// first waits to hear of the new role. Null while it promotes none.
    /// </summary>
    public RedisEndpoint? Promoting => IsFailingOver
        ? Replicas.FirstOrDefault(replica => replica.Flags.Contains("promoted"))?.Endpoint
        : null;

    /// <summary>Asks sentinels, all at the same time.</summary>
    /// <param name="sentinels">The sentinels.</param>
    /// <param name="serviceName">The name of the master.</param>
    /// <param name="timeout">The time that each has.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static Task<SentinelReport[]> ReadAsync(
        IEnumerable<NodeConnection> sentinels, string serviceName, TimeSpan timeout, CancellationToken cancellationToken)
    {
        // The epoch and the address of one answer belong together: a sentinel runs the commands of a batch one after the other.
        RedisCommand[] questions =
        [
            RedisCommand.Create("SENTINEL", "MASTER", serviceName),
            RedisCommand.Create("SENTINEL", "GET-MASTER-ADDR-BY-NAME", serviceName),
            RedisCommand.Create("SENTINEL", "REPLICAS", serviceName),
            RedisCommand.Create("SENTINEL", "SENTINELS", serviceName),
        ];
        return NodeQuery.RunAsync(sentinels, questions, Create, timeout, cancellationToken);
    }

    private static SentinelReport Create(RedisEndpoint endpoint, NodeAnswer answer)
    {
        if (answer.Problem is { } problem)
        {
            return new SentinelReport(endpoint, null, null, [], [], problem) { IsUp = answer.Replies.Count > 0 };
        }

        var address = answer.Replies[1].AsArray();
        return new SentinelReport(
            endpoint,
            SentinelInstance.Parse(answer.Replies[0]),
            address.Count == 2 ? RedisEndpoint.Announced(address[0].AsString(), (int)address[1].AsInt64()) : null,
            SentinelInstance.ParseList(answer.Replies[2]),
            SentinelInstance.ParseList(answer.Replies[3]),
            null);
    }
}
