using Microsoft.Extensions.Logging;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>
/// Tracks which node is the master and which nodes are in sync, so that a starting node replicates from the correct node.
/// </summary>
/// <remarks>The state is saved between runs if the data is persistent. Cluster and Raft nodes persist their own roles.</remarks>
internal sealed class MasterTracker(TopologyPlan plan, ILogger logger, TimeProvider time)
{
    private readonly long _start = time.GetTimestamp();
    private volatile ReplicationState _state =
        new() { InSync = [.. plan.SavedState?.InSync ?? []], Current = [.. plan.SavedState?.Current ?? []] };
    private int? _containerFormat = plan.SavedState?.ContainerFormat;
    private bool _saveFailureLogged;

    /// <summary>Protects the state against a promotion that is recorded during an observation, and serializes the saves.</summary>
    private readonly Lock _gate = new();
    private long? _supersededEpoch = plan.SavedState?.SupersededEpoch;

    /// <summary>The node that is being promoted. It counts as the master until an observation shows the outcome.</summary>
    private volatile string? _successor;
    private bool _isPromoting;

    /// <summary>The master that the nodes or their files named when this run started. It can be more recent than the saved state.</summary>
    private string? _masterAtStart;

    /// <summary>Gets the nodes that had no writes of their own when this run started, so that formation can replace their data.</summary>
    public IReadOnlyList<string> InSyncAtStart { get; private set; } = plan.SavedState?.InSync ?? [];

    /// <summary>Gets the nodes that had the latest writes when this run started, or an empty list if that's unknown.</summary>
    public IReadOnlyList<string> CurrentAtStart { get; private set; } = plan.SavedState?.Current ?? [];

    /// <summary>
    /// Gets the name of the last known master, or null if the nodes persist their own roles. If no master has been observed yet, this is
    /// the master from the previous run, or the first node.
    /// </summary>
    public string? Master
    {
        get
        {
            if (plan.Resource.PersistsRoles)
            {
                return null;
            }

            var known = _successor ?? _state.Master ?? _masterAtStart ?? plan.SavedState?.Master;
            return plan.Members.Any(node => node.Name == known) ? known : plan.Members[0].Name;
        }
    }

    /// <summary>Gets the nodes that were last seen as a second master.</summary>
    public IReadOnlySet<string> Diverged => _state.Diverged;

    /// <summary>
    /// Returns the master that a starting node should replicate immediately, discarding its own data, or null if there is none.
    /// </summary>
    /// <remarks>
    /// Returns null in these cases:
    /// <list type="bullet">
    /// <item>The nodes persist their own roles.</item>
    /// <item>The data is persistent and no master has been observed yet. The previous master may have lost its data.</item>
    /// <item>The node was a second master in a topology without sentinels. Formation checks its writes and refuses to discard them.
    /// Sentinels demote any second master, so with sentinels the node starts as a replica.</item>
    /// </list>
    /// </remarks>
    public string? GetMasterToReplicate(string node) =>
        (plan.Directory.IsPersistent && _state.Master is null) || (!plan.Resource.DemotesSecondMaster && _state.Diverged.Contains(node))
            ? null
            : Master;

    /// <summary>
    /// Records an observation of the topology, and returns it with addresses replaced by node names. Calls must be serialized and in
    /// chronological order, but other threads can read the state concurrently.
    /// </summary>
    public TopologyDescription Record(TopologyDescription observed, IReadOnlyDictionary<RedisEndpoint, string> names)
    {
        var description = NodeStatus.ReplaceAddresses(plan.Resource.NeedsOperator ? SecondMasters.AddRemedy(observed) : observed, names);

        // Record the RDB version only now that the nodes are running. An image that never started hasn't written any files.
        if (plan.Decision.IsContainer)
        {
            _containerFormat = plan.Server?.Format;
        }

        if (description.Health == TopologyHealth.Healthy && plan.Membership.Resize is null)
        {
            plan.Membership.Masters = Math.Max(1, description.Masters.Count);
        }

        if (!plan.Resource.PersistsRoles)
        {
            Update(description, names);
        }

        return plan.Membership.IsRetired ? NodeStatus.AsRetired(description) : description;
    }

    /// <summary>Records the master that the nodes or their files named when this run started.</summary>
    /// <remarks>
    /// After a failover that the saved state missed, only the new master is known to have the latest writes. If the saved state considers
    /// that node stale, either the saved state or the nodes could be outdated. The node then counts as having its own writes, so formation
    /// waits for the user instead of discarding them.
    /// </remarks>
    public void RecordMasterAtStart(string? master)
    {
        lock (_gate)
        {
            _masterAtStart = master;
            if (master is not null && master != plan.SavedState?.Master && !_state.Current.IsEmpty)
            {
                _state = _state.Current.Contains(master)
                    ? _state with { Current = [master] }
                    : _state with { InSync = _state.InSync.Remove(master) };
                (InSyncAtStart, CurrentAtStart) = ([.. _state.InSync], [.. _state.Current]);
            }
        }
    }

    /// <summary>Marks a stopped replica as stale, because it doesn't receive later writes. A stopped master stays current.</summary>
    public void RecordStop(string node)
    {
        lock (_gate)
        {
            _state = node == Master ? _state : _state with { Current = _state.Current.Remove(node) };
            Save();
        }
    }

    /// <summary>Saves the node that is about to be promoted, so that the next run starts from it if the AppHost is killed.</summary>
    /// <param name="successor">The name of the node, or null if the promotion was abandoned.</param>
    /// <param name="epoch">The sentinels' configuration epoch, or 0.</param>
    public void BeginPromotion(string? successor, long epoch)
    {
        lock (_gate)
        {
            (_successor, _isPromoting) = (successor, true);
            _supersededEpoch = epoch > 0 ? epoch : _supersededEpoch;
            Save();
        }
    }

    /// <summary>Records that the attempt to promote a node is over, so that the next master to be observed is its outcome.</summary>
    public void EndPromotion()
    {
        lock (_gate)
        {
            _isPromoting = false;
        }
    }

    /// <summary>Saves the state for the next run if the data is persistent. A failure is logged, and the next call retries.</summary>
    public void Save()
    {
        if (plan.Directory.IsPersistent)
        {
            lock (_gate)
            {
                IncludeJoiningNodes();
                Write();
            }
        }
    }

    private void Update(TopologyDescription observed, IReadOnlyDictionary<RedisEndpoint, string> names)
    {
        lock (_gate)
        {
            if (_successor is not null && (_isPromoting || observed.Masters is not [_]))
            {
                return;
            }

            // The epochs of an earlier run no longer apply, because new sentinels start at 0.
            _supersededEpoch = _state.Master is null ? null : _supersededEpoch;
            _state = _state.Update(observed, names, time.GetElapsedTime(_start));
            _successor = null;
        }
    }

    /// <summary>
    /// Counts the nodes that a resize is about to add as in sync, but not as current. They start as replicas, and can copy the master's
    /// data before they're observed. If the AppHost were killed then, the next run would mistake that copy for a second master's data.
    /// </summary>
    private void IncludeJoiningNodes()
    {
        if (!plan.Resource.PersistsRoles && plan.Membership.Resize is { } resize)
        {
            _state = _state with { InSync = _state.InSync.Union(resize.Joining.Except(plan.Membership.Members)) };
        }
    }

    private void Write()
    {
        try
        {
            plan.Directory.WriteState(new PersistedState(
                plan.Name,
                plan.Resource.Mode,
                plan.Decision.IsContainer ? RedisRuntime.Container : RedisRuntime.Process,
                plan.Nodes.ToDictionary(node => node.Name, node => plan.AssignedPorts[node.Name], StringComparer.Ordinal),
                Master,
                Sorted(_state.InSync))
            {
                Current = Sorted(_successor is { } successor ? _state.Current.Add(successor) : _state.Current),
                SupersededEpoch = _supersededEpoch,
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

    /// <summary>Sorts node names so that the state file is rewritten only when its contents change.</summary>
    private static IReadOnlyList<string> Sorted(IEnumerable<string> names) => [.. names.Order(StringComparer.Ordinal)];
}
