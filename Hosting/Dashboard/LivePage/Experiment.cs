using System.Collections.Concurrent;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Injects one fault into all topologies at once, and repeats it on each topology with the selected remedies.</summary>
internal sealed class Experiment(ExperimentPlan plan, IReadOnlyList<RunningTopology> topologies)
{
    private const string NoReplica = "It has no replica that could take over.";

    private readonly Fault _fault = plan.CreateFault();
    private readonly ConcurrentDictionary<(RunningTopology, Remedy), RunView> _runs = new();
    private readonly Dictionary<string, string> _skipReasons =
        FindSkips(plan, topologies).ToDictionary(skip => skip.Name, skip => skip.Reason, StringComparer.Ordinal);

    /// <summary>Returns the topologies that an experiment would skip if it started now.</summary>
    public static IReadOnlyList<SkippedTopology> FindSkips(ExperimentPlan plan, IReadOnlyList<RunningTopology> topologies) =>
    [
        .. from topology in topologies
           let reason = GetSkipReason(topology, plan.CreateFault())
           where reason is not null
           select new SkippedTopology(topology.Name, reason),
    ];

    /// <summary>Runs the experiment. Failures are reported in the view, and never thrown.</summary>
    /// <inheritdoc cref="ExperimentRun.RunAsync" path="/param"/>
    public Task RunAsync(CancellationToken canceled, CancellationToken stopping) => Task.WhenAll(topologies
        .Where(topology => !_skipReasons.ContainsKey(topology.Name))
        .Select(topology => Task.Run(() => RunAsync(topology, canceled, stopping), CancellationToken.None)));

    public ExperimentView GetView(ExperimentState state)
    {
        ExperimentRow[] rows = [.. topologies.Select(GetRow)];
        return new ExperimentView(plan, state, _fault.ToString(), Verdict.GetHeadline(rows), rows);
    }

    private static string? GetSkipReason(RunningTopology topology, Fault fault)
    {
        var (controller, operation) = (topology.Controller, topology.Services.Leases.Find(topology.Name));
        return !topology.Plan.Shape.HasReplicas ? NoReplica
            : topology.Plan.Decision.Error is { } problem ? $"It can't run on this machine: {problem.TrimEnd('.')}."
            : fault.Definition.Network is not null && controller.Faults.UnavailableReason is { } reason ? reason
            : topology.Plan.Membership.IsRetired ? "It was retired by a migration."
            : operation == Operation.Drill ? "A drill is running on it."
            : operation == Operation.Resize ? "It's being resized."
            : controller.Faults.Active.Count > 0 ? "It already has an injected fault. Heal it first."
            : controller.Description is not { } description ? "It isn't running."
            : description.Health != TopologyHealth.Healthy ? $"It isn't healthy: {description.ProblemText.TrimEnd('.')}."
            : description.Nodes.Count(node => node.Role == NodeRole.Replica) < description.Masters.Count ? NoReplica
            : null;
    }

    private ExperimentRow GetRow(RunningTopology topology)
    {
        if (_skipReasons.TryGetValue(topology.Name, out var reason))
        {
            return new ExperimentRow(topology.Name, [], reason);
        }

        RunView[] runs =
            [.. plan.GetRuns(topology.Resource).Select(remedy => _runs.GetValueOrDefault((topology, remedy)) ?? new RunView(remedy))];
        return new ExperimentRow(topology.Name, runs, Explanation.Create(plan.Fault, LiveProfile.For(topology.Resource), runs));
    }

    private async Task RunAsync(RunningTopology topology, CancellationToken canceled, CancellationToken stopping)
    {
        var controller = topology.Controller;
        foreach (var remedy in plan.GetRuns(topology.Resource))
        {
            var key = (topology, remedy);
            _runs[key] = new RunView(remedy) { State = RunState.Running };
            try
            {
                canceled.ThrowIfCancellationRequested();
                _runs[key] = await new ExperimentRun(topology, _fault, remedy)
                    .RunAsync(snapshot => _runs[key] = RunView.Create(remedy, snapshot), canceled, stopping).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (canceled.IsCancellationRequested)
            {
                _runs[key] = _runs[key] with { State = RunState.Canceled };
            }
            catch (Exception failure)
            {
                _runs[key] = _runs[key] with { State = RunState.Failed, Error = controller.ReplaceAddresses(failure.Message) };
            }
        }
    }
}
