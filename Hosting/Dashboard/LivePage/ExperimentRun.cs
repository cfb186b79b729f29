using System.Globalization;
using RedisLib;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Experiments;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Runs the write checker once on one topology, with a RedisLib writer that appends IDs to a list, and then cleans up.</summary>
internal sealed class ExperimentRun(RunningTopology topology, Fault fault, Remedy remedy)
{
    public const string KeyPrefix = "redis-topologies:experiment:";
    public const string WriteCommand = "RPUSH";

    /// <summary>The TTL of the list, in case the AppHost is killed. It is several times the duration of the slowest possible run.</summary>
    private static readonly TimeSpan KeyLifetime = TimeSpan.FromMinutes(15);

    /// <summary>The timeout for a command that is sent to one node. It allows for a busy machine.</summary>
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The time that persistent nodes get to recover when the AppHost stops. It allows for a promotion, a resume and a demotion.
    /// </summary>
    private static readonly TimeSpan PersistentRecoveryTimeout = TimeSpan.FromSeconds(10);

    private readonly TopologyController _controller = topology.Controller;
    private readonly string _key = $"{KeyPrefix}{Guid.NewGuid():N}";
    private readonly string[] _dataNodes = [.. topology.Plan.DataMembers];

    /// <summary>Runs the check and returns its result.</summary>
    /// <param name="progress">Receives snapshots of the running check.</param>
    /// <param name="canceled">A token that cancels the check. The topology still gets time to recover.</param>
    /// <param name="stopping">A token that signals that the AppHost is shutting down, which cuts the wait for recovery short.</param>
    public async Task<RunView> RunAsync(Action<WriteReport> progress, CancellationToken canceled, CancellationToken stopping)
    {
        // Persistent nodes outlive the AppHost, so they must not be left paused or with two masters. Other nodes are about to stop.
        using var abandoned = new CancellationTokenSource();
        using var registration = stopping.Register(
            () => abandoned.CancelAfter(topology.Plan.IsPersistent ? PersistentRecoveryTimeout : TimeSpan.Zero));
        using var lease = remedy == Remedy.MinReplicas ? topology.Services.Leases.Acquire(Operation.Remedy, topology.Name) : null;
        var minReplicas = new TemporaryMinReplicas(_dataNodes, _controller, topology.Services.Notifications);
        try
        {
            await (remedy == Remedy.MinReplicas ? minReplicas.ApplyAsync(canceled) : Task.CompletedTask).ConfigureAwait(false);
            var settings = await QueryAllAsync(ServerSettings.Query, canceled).ConfigureAwait(false);
            var connection = RedisConnection.Create(await GetOptionsAsync(canceled).ConfigureAwait(false));
            await using (connection.ConfigureAwait(false))
            {
                var report = await CheckAsync(connection, progress, canceled).WaitAsync(abandoned.Token).ConfigureAwait(false);
                return RunView.Create(remedy, report) with
                {
                    TargetRole = _controller.GetNodeDescription(report.Target!)?.Role,
                    Settings = Array.Find(settings, reply => reply.Node == report.Target) is { } target
                        ? ServerSettings.Parse(target, topology.Resource.Settings)
                        : null,
                };
            }
        }
        finally
        {
            try
            {
                await minReplicas.RestoreAsync(topology.Services.Time, stopping).ConfigureAwait(false);
            }
            finally
            {
                await DeleteKeyAsync().ConfigureAwait(false);
            }
        }
    }

    private async Task<RedisOptions> GetOptionsAsync(CancellationToken cancellationToken)
    {
        return await topology.GetClientOptionsAsync(cancellationToken).ConfigureAwait(false) with
        {
            ReadFrom = ReadPreference.Master,
            WaitForReplicas = remedy == Remedy.Wait ? 1 : 0,
        };
    }

    private async Task<WriteReport> CheckAsync(IRedisConnection connection, Action<WriteReport> progress, CancellationToken canceled)
    {
        // The ID 0 creates the list, so that it can have a TTL from the start. The checker's IDs start after it.
        await connection.ExecuteTransactionAsync(
            [RedisCommand.Create(WriteCommand, _key, 0), RedisCommand.Create("EXPIRE", _key, (long)KeyLifetime.TotalSeconds)],
            isRepeatable: true,
            canceled).ConfigureAwait(false);
        return await new FaultRunner(topology).CheckWritesAsync(
            fault.ForKey(_key),
            id => connection.ExecuteAsync(RedisCommand.Create(WriteCommand, _key, id), canceled).AsTask(),
            async () =>
            {
                var list = await connection.QueryAsync(RedisCommand.Create("LRANGE", _key, 0, -1), canceled).ConfigureAwait(false);
                return [.. list.AsArray().Select(id => int.Parse(id.AsString(), CultureInfo.InvariantCulture))];
            },
            WriteCheckOptions.Direct with { Progress = progress },
            canceled).ConfigureAwait(false);
    }

    /// <summary>
    /// Sends the deletion to every node directly, which also works with two masters and without the relay. Nodes that don't own the key
    /// reject it.
    /// </summary>
    private Task<NodeReply[]> DeleteKeyAsync() => QueryAllAsync(RedisCommand.Create("DEL", _key), CancellationToken.None);

    private Task<NodeReply[]> QueryAllAsync(RedisCommand command, CancellationToken cancellationToken) =>
        Task.WhenAll(_dataNodes.Select(node => _controller.QueryAsync(node, command, NodeTimeout, cancellationToken)));
}
