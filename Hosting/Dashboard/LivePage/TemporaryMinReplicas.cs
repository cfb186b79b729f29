using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Sets <c>min-replicas-to-write</c> on the data nodes of a topology, and later restores the values that they had.</summary>
/// <param name="nodes">The names of the data nodes that are currently members.</param>
/// <param name="controller">The controller of the topology.</param>
/// <param name="notifications">The source of the nodes' resource states.</param>
internal sealed class TemporaryMinReplicas(
    IReadOnlyList<string> nodes, TopologyController controller, ResourceNotificationService notifications)
{
    /// <summary>The value of <c>min-replicas-to-write</c> with which an agent keeps its server from accepting writes.</summary>
    private const string ClosedValue = "1000";

    /// <summary>The timeout for each command. It allows for a busy machine.</summary>
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The time that a topology gets to become healthy before the setting is applied. It allows for a replica to resync.</summary>
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The interval between attempts to restore a setting on a node that doesn't respond.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    private static readonly (string Setting, string Value)[] Values =
        [(MinReplicas.MaxLagSetting, $"{MinReplicas.DefaultMaxLagSeconds}"), (MinReplicas.ReplicasSetting, "1")];

    private readonly List<NodeSetting> _originals = [];

    /// <summary>Applies the settings. <see cref="RestoreAsync"/> must be called even if this method fails.</summary>
    /// <exception cref="DistributedApplicationException">The topology isn't healthy, or a node didn't accept a setting.</exception>
    public async Task ApplyAsync(CancellationToken cancellationToken)
    {
        // If a replica has died since the experiment started, the setting could make its master reject all of the app's writes.
        static bool IsHealthy(TopologyDescription description) => description.Health == TopologyHealth.Healthy;
        if (!IsHealthy(await controller.PollAsync(cancellationToken).ConfigureAwait(false))
            && !await controller.WaitForStateAsync(IsHealthy, HealthTimeout, cancellationToken).ConfigureAwait(false))
        {
            throw new DistributedApplicationException(
                $"The setting wasn't applied because the topology isn't healthy: {controller.Description!.ProblemText}");
        }

        foreach (var node in nodes)
        {
            foreach (var (setting, value) in Values)
            {
                var query = RedisCommand.Create("CONFIG", "GET", setting);
                var current = await controller.QueryAsync(node, query, NodeTimeout, cancellationToken).ConfigureAwait(false);
                if (current.Reply is not { } reply || !ReplyFields.ParseMap(reply).TryGetValue(setting, out var original))
                {
                    throw new DistributedApplicationException($"{setting} couldn't be read on {node}. {current.Error}");
                }

                _originals.Add(new(node, setting, original));
                if (await SetAsync(new(node, setting, value)).ConfigureAwait(false) is { Reply: null } failed)
                {
                    throw new DistributedApplicationException($"{setting} couldn't be set on {node}. {failed.Error}");
                }
            }
        }
    }

    /// <summary>Restores the original values. A node that is running but doesn't respond is retried in the background.</summary>
    /// <param name="time">The clock for the retries.</param>
    /// <param name="stopping">A token that ends the retries when the AppHost shuts down.</param>
    /// <exception cref="DistributedApplicationException">A running node didn't respond.</exception>
    public async Task RestoreAsync(TimeProvider time, CancellationToken stopping)
    {
        if (await TryRestoreAsync(_originals).ConfigureAwait(false) is { Length: > 0 } pending)
        {
            _ = RetryAsync(pending, time, stopping);
            throw new DistributedApplicationException(
                $"{MinReplicas.ReplicasSetting} couldn't be restored on {string.Join(", ", pending.Select(one => one.Node).Distinct())} "
                + "yet. The AppHost restores it as soon as the node responds.");
        }
    }

    private async Task RetryAsync(NodeSetting[] pending, TimeProvider time, CancellationToken stopping)
    {
        while (pending.Length > 0 && !stopping.IsCancellationRequested)
        {
            await Task.Delay(RetryInterval, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            pending = await TryRestoreAsync(pending).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the settings that remain to be restored. A stopped node gets a new configuration file when it starts.</summary>
    private async Task<NodeSetting[]> TryRestoreAsync(IReadOnlyList<NodeSetting> settings)
    {
        var replies = await Task.WhenAll(settings.Select(RestoreUnlessClosedAsync)).ConfigureAwait(false);
        return [.. settings.Where((setting, index) => replies[index].Reply is null && !HasExited(setting.Node))];
    }

    /// <summary>Restores a setting, unless the node has restarted and must reject writes until its role is confirmed.</summary>
    private async Task<NodeReply> RestoreUnlessClosedAsync(NodeSetting setting)
    {
        var query = RedisCommand.Create("CONFIG", "GET", MinReplicas.ReplicasSetting);
        var state = await controller.QueryAsync(setting.Node, query, NodeTimeout, CancellationToken.None).ConfigureAwait(false);
        return state.Reply is { } reply && ReplyFields.ParseMap(reply).GetValueOrDefault(MinReplicas.ReplicasSetting) != ClosedValue
            ? await SetAsync(setting).ConfigureAwait(false)
            : state;
    }

    private bool HasExited(string node) =>
        notifications.TryGetCurrentState(node, out var current) && NodeStates.HasExited(current.Snapshot.State?.Text);

    /// <summary>Changes a setting. This can't be canceled, so that a late change never overtakes the restoration.</summary>
    private Task<NodeReply> SetAsync(NodeSetting setting) => controller.QueryAsync(
        setting.Node, RedisCommand.Create("CONFIG", "SET", setting.Name, setting.Value), NodeTimeout, CancellationToken.None);

    private sealed record NodeSetting(string Node, string Name, string Value);
}
