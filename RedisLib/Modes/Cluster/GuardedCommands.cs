using RedisLib.Administration;

namespace RedisLib.Modes.Cluster;

/// <summary>Sends the cluster commands that are safe only together with a check that the server performs at the same moment.</summary>
internal sealed class GuardedCommands(AdministeredNodes nodes)
{
    private const string ForceFailoverScript = """
        if not redis.call('cluster', 'nodes'):find('myself,slave%S* ' .. ARGV[1]) then return 'SKIPPED' end
        return redis.call('cluster', 'failover', ARGV[2])
        """;

    private const string FlushIfEmptyScript = "if not redis.call('info', 'keyspace'):find('db%d') then redis.call('flushall') end";

    /// <summary>Forces a failover, unless the node is no longer a replica of the specified master.</summary>
    /// <remarks>
    /// A forced failover replaces whichever master the replica has, which may be a healthy one that was just elected. If the server denies
    /// <c>EVAL</c>, the check is a separate command.
    /// </remarks>
    /// <param name="replica">The replica to promote.</param>
    /// <param name="masterId">The node ID of the master to replace.</param>
    /// <param name="mode"><c>FORCE</c> or <c>TAKEOVER</c>.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    /// <exception cref="RedisAdministrationException">The node rejected the failover or didn't respond.</exception>
    public async Task ForceFailoverAsync(RedisEndpoint replica, string masterId, string mode, CancellationToken cancellationToken)
    {
        try
        {
            await nodes.RunAsync(replica, RedisCommand.Create("EVAL", ForceFailoverScript, 0, masterId, mode), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (RedisAdministrationException exception) when (exception.InnerException is RedisServerException)
        {
            var reports = await ClusterNodeReport.ReadAsync(
                [nodes[replica]], nodes.Roles, AdministeredNodes.CommandTimeout, cancellationToken).ConfigureAwait(false);
            if (reports[0].Myself?.MasterId == masterId)
            {
                await nodes.RunAsync(replica, RedisCommand.Create("CLUSTER", "FAILOVER", mode), cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Turns a replica into an empty master.</summary>
    /// <remarks>
    /// <c>CLUSTER RESET</c> leaves the keys in the node's files, so a restart would load them and claim their slots. The same batch
    /// therefore flushes the node, unless it has been promoted and rejected the reset. If the server denies the script,
    /// <see cref="SlotMover"/> clears the files before it moves the first slot.
    /// </remarks>
    /// <exception cref="RedisException">The node rejected the reset or didn't respond.</exception>
    public async Task DetachAsync(RedisEndpoint replica, CancellationToken cancellationToken)
    {
        RedisCommand[] commands = [RedisCommand.Create("CLUSTER", "RESET", "SOFT"), RedisCommand.Create("EVAL", FlushIfEmptyScript, 0)];
        nodes.Logger.Step(replica, "CLUSTER RESET");
        if ((await nodes[replica].SendBatchAsync(commands, cancellationToken).ConfigureAwait(false))[0] is { IsError: true } error)
        {
            throw new RedisAdministrationException($"{replica} rejected CLUSTER RESET: {error.AsString()}");
        }
    }
}
