using RedisLib.Administration;
using RedisLib.Administration.Replication;

namespace RedisLib.Modes.Sentinel;

/// <summary>Makes the remaining replicas follow the new master after a planned failover.</summary>
internal sealed class ReplicaRepointing(AdministeredNodes nodes)
{
    /// <summary>
    /// How long to wait for replicas to connect to a new master. A partial resynchronization takes milliseconds. A replica that takes
    /// longer doesn't cause a failure, because it may be behind the same partition as the old master.
    /// </summary>
    private static readonly TimeSpan ReconnectTimeout = TimeSpan.FromSeconds(2);

    private static readonly RedisCommand Replication = RedisCommand.Create("INFO", "replication");
    private static readonly RedisCommand Multi = RedisCommand.Create("MULTI");

    /// <summary>Makes replicas replicate from another master. Replicas that fail or are slow to connect are logged and skipped.</summary>
    public Task RepointAsync(IEnumerable<DataNodeReport> replicas, RedisEndpoint master) => Task.WhenAll(replicas.Select(async replica =>
    {
        try
        {
            await ReplicateIfUnchangedAsync(replica, master).ConfigureAwait(false);
            await WaitUntilSyncedAsync(replica.Endpoint, master).ConfigureAwait(false);
        }
        catch (RedisException exception)
        {
            nodes.Logger.ReplicaNotSynchronized(replica.Endpoint, master, exception.Message);
        }
    }));

    /// <summary>Waits until one node is synchronized with the master.</summary>
    /// <exception cref="RedisAdministrationException">The timeout elapsed.</exception>
    private Task WaitUntilSyncedAsync(RedisEndpoint node, RedisEndpoint master) =>
        AdministeredNodes.PollAsync(
            async token =>
            {
                var report = (await nodes.Roles.ReadAsync([nodes[node]], AdministeredNodes.ReplyTimeout, token).ConfigureAwait(false))[0];
                return report.IsInSync && report.Role!.Master == master
                    ? null
                    : report.Error ?? $"{node} has not finished synchronizing with {master}";
            },
            ReconnectTimeout,
            $"syncing with {master}",
            CancellationToken.None);

    /// <summary>Makes a replica follow the master, unless a sentinel has promoted or repointed it since the report.</summary>
    /// <remarks>
    /// A sentinel disconnects a server's clients when it changes its role. That discards the open transaction, so <c>EXEC</c> succeeds only
    /// if the reply to <c>INFO</c> is still current.
    /// </remarks>
    private async Task ReplicateIfUnchangedAsync(DataNodeReport replica, RedisEndpoint master)
    {
        var pool = nodes.CreatePool(AdministeredNodes.CommandTimeout);
        await using (pool.ConfigureAwait(false))
        {
            var connection = pool.Get(replica.Endpoint);
            await connection.WaitUntilConnectedAsync().ConfigureAwait(false);
            var replies = await connection.SendBatchAsync(
                [Replication, Multi, RedisCommand.Create("REPLICAOF", master.Host, master.Port)]).ConfigureAwait(false);
            if (RoleReply.ParseInfo(replies[0].AsString()) is { Role: NodeRole.Replica } role && role.Master == replica.Role?.Master)
            {
                nodes.Logger.Step(replica.Endpoint, "REPLICAOF");
                await AdministeredNodes.RunAsync(connection, RedisCommand.Create("EXEC"), CancellationToken.None).ConfigureAwait(false);
                await nodes.SaveConfigurationAsync(replica.Endpoint, CancellationToken.None).ConfigureAwait(false);
            }
        }
    }
}
