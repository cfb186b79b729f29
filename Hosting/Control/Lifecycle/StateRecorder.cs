using Microsoft.Extensions.Logging;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Saves the ports and the members of a topology for the next run, if its data is persistent.</summary>
internal sealed class StateRecorder(TopologyPlan plan, ILogger logger)
{
    private readonly Lock _gate = new();
    private int? _containerFormat = plan.SavedState?.ContainerFormat;
    private bool _saveFailureLogged;

    /// <summary>Gets or sets the roles from an earlier version, which are saved until every node has its own record.</summary>
    public EarlierRoles? EarlierRoles { get; set; }

    /// <summary>Records an observation of the topology, and returns it with addresses replaced by node names.</summary>
    public TopologyDescription Record(TopologyDescription observed, IReadOnlyDictionary<RedisEndpoint, string> names)
    {
        var description = NodeStatus.ReplaceAddresses(observed, names);

        // Record the RDB version only now that the nodes are running. An image that never started hasn't written any files.
        if (plan.Decision.IsContainer)
        {
            _containerFormat = plan.Server?.Format;
        }

        // An agent writes its record before it starts its server.
        if (description.Nodes.All(node => node.Role != NodeRole.Unknown))
        {
            EarlierRoles = null;
        }

        if (description.Health == TopologyHealth.Healthy && plan.Membership.Resize is null)
        {
            plan.Membership.Masters = Math.Max(1, description.Masters.Count);
        }

        return plan.Membership.IsRetired ? NodeStatus.AsRetired(description) : description;
    }

    /// <summary>Saves the state for the next run if the data is persistent. A failure is logged, and the next call retries.</summary>
    public void Save()
    {
        if (plan.Directory.IsPersistent)
        {
            lock (_gate)
            {
                Write(EarlierRoles);
            }
        }
    }

    private void Write(EarlierRoles? roles)
    {
        try
        {
            plan.Directory.WriteState(new PersistedState(
                plan.Name,
                plan.Resource.Mode,
                plan.Decision.IsContainer ? RedisRuntime.Container : RedisRuntime.Process,
                plan.Nodes.ToDictionary(node => node.Name, node => plan.AssignedPorts[node.Name], StringComparer.Ordinal),
                roles?.Primary,
                roles?.InSync ?? [])
            {
                Current = roles?.Current ?? [],
                RolesUnknown = roles is { Primary: null },
                SupersededEpoch = roles is null ? null : plan.SavedState?.SupersededEpoch,
                Members = plan.Membership.Members,
                Departures = plan.Membership.RemovalCounts,
                Declared = plan.Shape.Size,
                Masters = plan.Membership.Masters,
                Resize = plan.Membership.Resize,
                ContainerFormat = _containerFormat,
                RelayPort = plan.Resource.Settings.RelayPort is null ? plan.RelayPort : null,
                FaultRelayPorts = plan.FaultRelayPorts,
            });
            _saveFailureLogged = false;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            if (!_saveFailureLogged)
            {
                HostingLog.NotKept(logger, plan.Name, plan.Directory.Path, failure.Message);
            }

            _saveFailureLogged = true;
        }
    }
}
