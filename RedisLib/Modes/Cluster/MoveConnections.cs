using System.Collections.Concurrent;
using RedisLib.Administration;
using RedisLib.Connections;
using RedisLib.Resp;

namespace RedisLib.Modes.Cluster;

/// <summary>Runs pipelines on dedicated connections, so that moving slots doesn't delay the administrator's health checks.</summary>
internal sealed class MoveConnections(ClusterAdministrator administrator, AdministeredNodes nodes, TopologySpecification specification)
    : IReshardNodes, IAsyncDisposable
{
    /// <summary>The timeout for a pipeline that transfers no large key.</summary>
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(30);

    private static readonly RedisCommand Persistence = RedisCommand.Create("INFO", "persistence");

    private readonly NodePool _pool = nodes.CreatePool(CommandTimeout);

    /// <summary>The connections for large keys. The source serializes a key before the timeout of <c>MIGRATE</c> starts.</summary>
    private readonly NodePool _slowPool = nodes.CreatePool(2 * LargeKeys.MaxTimeout);
    private readonly ConcurrentDictionary<NodeConnection, Task> _firstConnections = new();

    public TimeProvider Time => TimeProvider.System;

    public Task<ClusterNodeReport[]> ReadAsync(bool waitForSlowNodes, CancellationToken cancellationToken) => waitForSlowNodes
        ? administrator.ReadForChangeAsync(specification, cancellationToken)
        : administrator.ReadAsync(specification, cancellationToken);

    public async Task<IReadOnlyList<RespValue>> SendAsync(RedisEndpoint node, IReadOnlyList<RedisCommand> commands, bool isSlow = false)
    {
        if (commands.Count == 0)
        {
            return [];
        }

        // Wait only for the first connection, so that a move learns of a crash immediately. If it fails, sending reports the reason.
        var connection = (isSlow ? _slowPool : _pool).Get(node);
        await _firstConnections.GetOrAdd(connection, static opened => opened.WaitUntilConnectedAsync())
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await connection.SendBatchAsync([.. commands], CancellationToken.None).ConfigureAwait(false);
    }

    public Task RunAsync(ClusterStep step, CancellationToken cancellationToken) => administrator.RunAsync(step, cancellationToken);

    /// <summary>Waits for a replica to finish rewriting its append-only file, and then promotes it.</summary>
    /// <remarks>If the node crashed before the rewrite finished, it would restart as the master with outdated data.</remarks>
    public async Task FailOverAsync(RedisEndpoint replica, CancellationToken cancellationToken)
    {
        await AdministeredNodes.PollAsync(
            async token => await nodes.TrySendAsync(replica, Persistence, token).ConfigureAwait(false) is { } reply
                && InfoReply.Parse(reply.AsString()) is var info
                && info.GetNumber("aof_rewrite_in_progress") + info.GetNumber("aof_rewrite_scheduled") == 0
                ? null
                : $"{replica} has not saved its data yet",
            AdministeredNodes.StepTimeout,
            $"failover to {replica}",
            cancellationToken).ConfigureAwait(false);
        await administrator.FailOverAsync(replica, cancellationToken).ConfigureAwait(false);
    }

    public Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken) => Task.Delay(delay, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _pool.DisposeAsync().ConfigureAwait(false);
        await _slowPool.DisposeAsync().ConfigureAwait(false);
    }
}
