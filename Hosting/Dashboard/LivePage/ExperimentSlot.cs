using Microsoft.AspNetCore.Http;
using RedisTopologies.Hosting.Control;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Runs one experiment at a time, keeps the last result, and cancels an experiment that no page is watching.</summary>
/// <param name="topologies">The topologies.</param>
/// <param name="time">The time provider.</param>
/// <param name="isWatched">Returns whether a page is connected.</param>
internal sealed class ExperimentSlot(IReadOnlyList<RunningTopology> topologies, TimeProvider time, Func<bool> isWatched)
{
    /// <summary>The time without a connected page after which an experiment is canceled. It is long enough to reload the page.</summary>
    private static readonly TimeSpan UnwatchedTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The interval at which a running experiment checks whether it should be canceled.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private Experiment? _experiment;
    private volatile bool _isCanceled;

    /// <summary>Gets a task that completes when the current experiment has ended and cleaned up.</summary>
    public Task Completion { get; private set; } = Task.CompletedTask;

    /// <summary>Returns the running or last experiment, or null if there has been none.</summary>
    public ExperimentView? GetView()
    {
        lock (_gate)
        {
            return _experiment?.GetView((Completion.IsCompleted, _isCanceled) switch
            {
                (false, false) => ExperimentState.Running,
                (false, true) => ExperimentState.Canceling,
                (true, true) => ExperimentState.Canceled,
                (true, false) => ExperimentState.Completed,
            });
        }
    }

    /// <summary>
    /// Returns the topologies that the next experiment would skip, for each fault. The result is empty while an experiment is running,
    /// because its own fault would be reported as a reason.
    /// </summary>
    public IReadOnlyDictionary<ExperimentFault, IReadOnlyList<SkippedTopology>> PreviewSkips()
    {
        lock (_gate)
        {
            var faults = Completion.IsCompleted ? Enum.GetValues<ExperimentFault>() : [];
            return faults.ToDictionary(fault => fault, fault => Experiment.FindSkips(new ExperimentPlan(fault, []), topologies));
        }
    }

    /// <summary>Returns the topologies whose existing data the next experiment can erase, for each fault that can erase data.</summary>
    /// <param name="views">The current state of the topologies.</param>
    /// <param name="skips">The result of <see cref="PreviewSkips"/>.</param>
    public static IReadOnlyDictionary<ExperimentFault, DataRisk[]> PreviewRisks(
        IReadOnlyList<TopologyView> views, IReadOnlyDictionary<ExperimentFault, IReadOnlyList<SkippedTopology>> skips) =>
        skips.Where(fault => ExperimentPlan.RestartsPrimary(fault.Key)).ToDictionary(
            fault => fault.Key,
            fault => views.Where(view => view.RestartRisk is not null && fault.Value.All(skip => skip.Name != view.Name))
                .Select(view => new DataRisk(view.Name, view.RestartRisk!)).ToArray());

    public ApiResponse Start(ExperimentPlan plan, CancellationToken stopping)
    {
        if (!Enum.IsDefined(plan.Fault) || !plan.Remedies.All(Enum.IsDefined))
        {
            return ApiResponse.Error(StatusCodes.Status400BadRequest, "The plan names an unknown fault or remedy.");
        }

        lock (_gate)
        {
            if (!Completion.IsCompleted)
            {
                return ApiResponse.Error(StatusCodes.Status409Conflict, "An experiment is already running. Wait for it, or cancel it.");
            }

            (_experiment, _isCanceled) = (new Experiment(plan, topologies), false);
            Completion = RunAsync(_experiment, stopping);
            return ApiResponse.Ok(new { });
        }
    }

    public ApiResponse Cancel()
    {
        lock (_gate)
        {
            _isCanceled |= !Completion.IsCompleted;
            return ApiResponse.Ok(new { });
        }
    }

    private async Task RunAsync(Experiment experiment, CancellationToken stopping)
    {
        using var canceled = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        var running = experiment.RunAsync(canceled.Token, stopping);
        for (var watchedAt = time.GetTimestamp(); !running.IsCompleted;)
        {
            watchedAt = isWatched() ? time.GetTimestamp() : watchedAt;
            if (_isCanceled || time.GetElapsedTime(watchedAt) > UnwatchedTimeout)
            {
                _isCanceled = true;
                await canceled.CancelAsync().ConfigureAwait(false);
            }

            await running.WaitAsync(CheckInterval, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
