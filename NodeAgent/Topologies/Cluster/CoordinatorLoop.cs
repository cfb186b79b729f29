using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using NodeAgent.Topologies.Cluster.Observation;
using RedisLib.Administration;

namespace NodeAgent.Topologies.Cluster;

/// <summary>Decides when this node coordinates. Once the cluster has its shape, only a change of the view starts another survey.</summary>
/// <param name="node">This node.</param>
/// <param name="getView">Returns the latest view of this node's server.</param>
/// <param name="readSurvey">Queries all nodes.</param>
/// <param name="handOver">Asks a master to hand its role to a replica.</param>
internal sealed class CoordinatorLoop(
    Node node,
    Func<IReadOnlyList<ClusterNode>> getView,
    Func<Task<ClusterSurvey>> readSurvey,
    Func<string, string, Task<CommandResult>> handOver)
{
    /// <summary>The number of steps with the same result that follow each other quickly. Longer waits need fewer surveys.</summary>
    private const int MaxQuickSteps = 20;

    private static readonly TimeSpan QuickInterval = TimeSpan.FromMilliseconds(250);

    private Coordinator? _coordinator;
    private (TopologyShape Shape, string? Text)? _progress;
    private IReadOnlyList<ClusterNode>? _settledView;

    /// <inheritdoc cref="NodeStatus.SlotMove"/>
    public SlotMoveStatus? SlotMove => _coordinator?.Moves.Status;

    /// <summary>Returns whether the output of <c>CLUSTER NODES</c> marks the named node as failed.</summary>
    /// <remarks>
    /// Gossip messages don't include host names, so a node that failed before this node joined is listed without one. If no entry has
    /// the name, any failed entry without a host name counts as a match.
    /// </remarks>
    public static bool HasFailed(IReadOnlyList<ClusterNode> view, string name) => view.Any(entry => entry.HostName == name)
        ? view.All(entry => entry.HostName != name || entry.HasFailed)
        : view.Any(entry => entry is { HostName: null, HasFailed: true });

    /// <inheritdoc cref="Resizing.SlotMoves.Pause"/>
    public bool PauseMoves() => _coordinator?.Moves.Pause() ?? true;

    /// <summary>Waits for a step toward the current shape, and returns what it did or is waiting for, or null if nothing is left.</summary>
    public async Task<string?> GetProgressAsync()
    {
        while (node.IsActive && _progress?.Shape != node.Shape)
        {
            await node.Changed.Next;
        }

        return node.IsActive ? _progress!.Value.Text : $"{node.Name} is stopping";
    }

    public async Task RunAsync()
    {
        var repetitions = 0;
        while (node.IsActive)
        {
            var (view, shape, before) = (getView(), node.Shape, _progress);
            if (!node.HasLoaded || !IsCoordinator(view))
            {
                _settledView = null;
                repetitions = node.HasLoaded ? MaxQuickSteps : 0;
            }
            else if ((before?.Shape != shape || !IsSettled(view)) && readSurvey() is var survey && await node.WaitWhileActiveAsync(survey))
            {
                _coordinator ??= new(node, handOver, Announce);
                var text = await _coordinator.StepAsync(await survey, shape);
                (_progress, _settledView) = ((shape, text), text is null ? view : null);
                repetitions = text is null ? MaxQuickSteps : _progress == before ? repetitions + 1 : 0;
                if (_progress != before || node.ResizeStep is not null)
                {
                    node.ResizeStep = null;
                    node.Changed.Raise();
                }
            }

            var due = node.Now + (repetitions < MaxQuickSteps ? QuickInterval : Node.IdleInterval);
            while (node.IsActive && node.Now < due && shape == node.Shape)
            {
                await node.Changed.WaitAsync(due - node.Now);
            }
        }
    }

    private void Announce(string step) => (_progress, node.ResizeStep) = (null, step);

    /// <summary>The coordinator is the first member that this node doesn't consider failed.</summary>
    private bool IsCoordinator(IReadOnlyList<ClusterNode> view) =>
        node.Name == node.Servers.FirstOrDefault(name => name == node.Name || !HasFailed(view, name));

    private bool IsSettled(IReadOnlyList<ClusterNode> view) => _settledView?.Count == view.Count && view.All(entry => _settledView.Any(
        old => old.Id == entry.Id && old.Endpoint == entry.Endpoint && old.MasterId == entry.MasterId && old.IsHealthy == entry.IsHealthy
            && old.HostName == entry.HostName && old.Slots.SequenceEqual(entry.Slots)));
}
